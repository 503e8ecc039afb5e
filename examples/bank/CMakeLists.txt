cmake_minimum_required(VERSION 3.25)
project(bank LANGUAGES CXX)

if(PROJECT_IS_TOP_LEVEL)
  find_package(caf_gossip REQUIRED)
endif()
find_package(SQLite3 REQUIRED)

add_executable(bank main.cpp)
target_link_libraries(bank PRIVATE caf_gossip::actors SQLite::SQLite3)
if(TARGET caf_gossip::postgres)
  target_link_libraries(bank PRIVATE caf_gossip::postgres)
  target_compile_definitions(bank PRIVATE WITH_POSTGRES)
endif()
