cmake_minimum_required(VERSION 3.25)
project(members LANGUAGES CXX)

if(PROJECT_IS_TOP_LEVEL)
  find_package(caf_gossip REQUIRED COMPONENTS cluster)
endif()

add_executable(members main.cpp)
target_link_libraries(members PRIVATE caf_gossip::cluster)

find_package(Boost 1.74 CONFIG OPTIONAL_COMPONENTS unit_test_framework)
if(TARGET Boost::unit_test_framework)
  enable_testing()
  add_executable(members_test members_test.cpp)
  target_link_libraries(members_test PRIVATE caf_gossip::cluster Boost::unit_test_framework)
  add_test(NAME members.unit_tests COMMAND members_test)
endif()
