cmake_minimum_required(VERSION 3.25)
project(sqlite_consumer LANGUAGES CXX)

find_package(caf_gossip REQUIRED COMPONENTS actors)
find_package(SQLite3 REQUIRED)
add_executable(sqlite_consumer main.cpp)
# The hardest order: the linker drops SQLite unless the program itself refers to it.
target_link_options(sqlite_consumer PRIVATE LINKER:--as-needed)
target_link_libraries(sqlite_consumer PRIVATE SQLite::SQLite3 caf_gossip::actors)
