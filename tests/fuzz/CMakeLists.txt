# The targets of the fuzzer: with CAF_GOSSIP_FUZZ (preset `fuzz`) one program fuzz_<target> for each,
# else one test that replays the corpora.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
list(FILTER sources EXCLUDE REGEX "/(fuzzer|replay)\\.cpp$")
add_library(caf_gossip_fuzz_targets STATIC ${sources})
target_link_libraries(caf_gossip_fuzz_targets PUBLIC caf_gossip_simulator PRIVATE nlohmann_json::nlohmann_json)
option(CAF_GOSSIP_DECODERS_ONLY "Compile only the decoders of the actor library for the fuzz targets" OFF)
if(CAF_GOSSIP_DECODERS_ONLY AND NOT CAF_GOSSIP_CAF_1)
  # The whole library takes five CPU minutes with sanitizers. The linker names a source that is missing here.
  set(decoders caf_0_17/remoting/links/* caf_0_17/cluster/* caf_0_17/cluster/serialization/*
               cluster/errors/* cluster/serialization/*
               cluster/membership/saved_state/saved_node remoting/delivery/exposed_actors)
  list(TRANSFORM decoders REPLACE ".+" "${PROJECT_SOURCE_DIR}/actors/\\0.cpp")
  file(GLOB decoders ${decoders})
  target_sources(caf_gossip_fuzz_targets PRIVATE ${decoders})
  target_include_directories(caf_gossip_fuzz_targets
                             PRIVATE $<TARGET_PROPERTY:caf_gossip_test_seam,INTERFACE_INCLUDE_DIRECTORIES>)
  target_compile_definitions(caf_gossip_fuzz_targets PRIVATE ${CAF_GOSSIP_CAF_DEFINITIONS})
  target_link_libraries(caf_gossip_fuzz_targets PUBLIC caf_gossip_net CAF::core)
else()
  target_link_libraries(caf_gossip_fuzz_targets PUBLIC caf_gossip_actors PRIVATE caf_gossip_test_seam)
endif()
caf_gossip_options(caf_gossip_fuzz_targets)

if(CAF_GOSSIP_FUZZ)
  target_compile_options(caf_gossip_fuzz_targets PRIVATE ${CAF_GOSSIP_CORE_FLAGS})
  # Each target has a folder with its corpus.
  file(GLOB targets RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}/corpus" CONFIGURE_DEPENDS corpus/*)
  foreach(target IN LISTS targets)
    add_executable(fuzz_${target} fuzzer.cpp)
    target_compile_definitions(fuzz_${target} PRIVATE CAF_GOSSIP_FUZZ_TARGET=${target})
    target_link_libraries(fuzz_${target} PRIVATE caf_gossip_fuzz_targets)
    target_link_options(fuzz_${target} PRIVATE -fsanitize=fuzzer)
    caf_gossip_options(fuzz_${target})
  endforeach()
else()
  caf_gossip_compile_fast(caf_gossip_fuzz_targets)
  add_executable(test_fuzz replay.cpp)
  target_link_libraries(test_fuzz PRIVATE caf_gossip_fuzz_targets caf_gossip_test_main)
  caf_gossip_options(test_fuzz)
  caf_gossip_compile_fast(test_fuzz)
  caf_gossip_prefer_code_of(test_fuzz PRIVATE caf_gossip_core)
  caf_gossip_test(fuzz.replay unit test_fuzz)
endif()
