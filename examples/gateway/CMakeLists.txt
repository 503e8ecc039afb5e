cmake_minimum_required(VERSION 3.25)
project(gateway LANGUAGES CXX)

if(PROJECT_IS_TOP_LEVEL)
  find_package(caf_gossip REQUIRED COMPONENTS cluster OPTIONAL_COMPONENTS test_kit)
endif()

add_executable(gateway main.cpp)
target_link_libraries(gateway PRIVATE caf_gossip::cluster)

find_package(Boost 1.74 CONFIG OPTIONAL_COMPONENTS unit_test_framework)
if(TARGET Boost::unit_test_framework AND TARGET caf_gossip::test_kit)
  enable_testing()
  add_executable(gateway_test gateway_test.cpp)
  target_link_libraries(gateway_test PRIVATE caf_gossip::test_kit Boost::unit_test_framework)
  add_test(NAME gateway.unit_tests COMMAND gateway_test)
endif()
