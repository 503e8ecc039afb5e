# The steps of .ci/run. Each stops at its first error, and builds what it needs.
# shellcheck shell=bash disable=SC2034,SC2154  # .ci/run reads the lists, and sets root, logs and full

quick_steps=(bootstrap lint decoders test format scripts layers seam links site recipes declarations api-docs)
slow_steps=(sanitize release chaos entities effects sagas install deployment soak includes core-only purity
            tests-by-g++ tsan tsan-actors debian-13 newest-gcc newest-clang timing rollout durability patroni
            reminders opentelemetry)

jobs=$(scripts/jobs)
export CCACHE_DIR="${CCACHE_DIR:-${XDG_CACHE_HOME:-${HOME:-$root/build}/.cache}/ccache}"
export UBSAN_OPTIONS="print_stacktrace=1:${UBSAN_OPTIONS:-}"
# The linter gets the CPU time that waiting tests leave, if the memory suffices for both.
if ((jobs > 1 && $(CAF_GOSSIP_JOBS='' scripts/jobs 9000) >= jobs)); then
  background_steps=(lint)
fi

strict=(-DCAF_GOSSIP_WERROR=ON -DCAF_GOSSIP_COMPILE_TIMES=ON)

configure() { # <preset> <CMake option>...
  scripts/configure "$1" "build/$1" "${strict[@]}" "${@:2}"
}

build() { # <preset> <target>...
  configure "$1"
  cmake --build "build/$1" --target "${@:2}"
}

run_tests() { # <preset> <ctest option>...
  scripts/run_tests "build/$1" "${@:2}"
}

with_self_test() { # <script> <argument>...
  "scripts/$1" --self-test
  "scripts/$1" "${@:2}"
}

step_bootstrap() { scripts/bootstrap --ci; }
step_format() { scripts/format --check; }
step_scripts() { with_self_test lint_scripts; }
step_layers() { with_self_test check_layers; }
step_seam() { with_self_test check_seam; }
step_links() { with_self_test check_links; }
step_site() { with_self_test check_site; }
step_recipes() { with_self_test check_recipes; }
step_declarations() { with_self_test check_declarations; }

step_api_docs() {
  doxygen docs/Doxyfile
  scripts/api_docs
}

step_lint() {
  local options=()
  if $full; then options=(--all); fi
  build merged caf_gossip_schema merged_tests
  tests/scripts/lint_cache.py
  scripts/lint build/merged "${options[@]}"
}

step_includes() {
  build merged caf_gossip_schema merged_tests
  with_self_test check_includes build/merged
}

test_preset() {
  if $full; then export CAF_GOSSIP_ALL_ROUNDS=1; fi
  configure "$1"
  scripts/test --preset "$1"
}

step_test() { test_preset dev; }
step_sanitize() { test_preset sanitize; }

step_decoders() {
  build decoders test_wire test_fuzz test_net
  run_tests decoders -R '^(wire|fuzz|net)\.'
}

# g++ sees the tests in the steps core-only and tests-by-g++.
step_release() {
  configure release -DCAF_GOSSIP_BENCHMARKS=ON
  cmake --build build/release --target {caf_gossip,actors,examples,tools,benchmarks}/all
  benchmarks/feed/run.py build/release/benchmarks/bench_feed_node --only unused
}

# Checks the tests with g++, without generating code. The step `test` runs them, compiled by clang++.
step_tests_by_g__() {
  local programs=(test_{wire,net,threads,actors,stores,postgres,integration,simulation}) commands
  build release caf_gossip_schema merged_tests
  mapfile -t commands < <(ninja -C build/release -t commands "${programs[@]}" \
    | sed -n '/\/merged\/.* -c /s/ -c / -fsyntax-only -c /p')
  [[ ${#commands[@]} -ge ${#programs[@]} ]] || { echo "only ${#commands[@]} sources of tests found"; return 1; }
  (cd build/release && printf '%s\n' "${commands[@]}" | xargs -d '\n' -P "$jobs" -I '{}' sh -c '{}')
}

# Short clusters with mixed faults. The backstop for a hang is an hour per thousand seeds.
simulate() { # <scenario> <seeds>
  local seeds=$((($2 + jobs - 1) / jobs))
  build release gossip_sim
  seq 1 "$seeds" "$2" | xargs -P "$jobs" -n 1 timeout --foreground $((3600 * $2 / 1000)) \
    build/release/tools/gossip_sim --scenario "$1" --seeds "$seeds" --seed
}

step_chaos() { simulate chaos 1000; }
step_entities() { simulate entities 10000; }
step_effects() {
  simulate effects 10000
  simulate backlog 216
}
step_sagas() {
  simulate sagas 10000
  tests/simulation/planted_faults.py build/release
}

step_soak() {
  step_release
  benchmarks/soak --minutes 2 --picture "$logs/soak.svg"
}

step_install() {
  build release {caf_gossip,actors,tools}/all
  run_tests release -R '^install' --parallel "$jobs"
}

step_deployment() {
  build release {examples,tools}/all
  scripts/bootstrap --deployment
  scripts/check_deployment --build build/release
}

step_timing() {
  build release timing_tests
  run_tests release -L '^timing$'
}

step_rollout() {
  build release shop shop_version_2
  tests/demo/shop_rollout_test.py build/release/examples/{shop,shop_version_2}
}

# Faults on real processes: each fault under each split-brain strategy.
step_durability() {
  build release durability_node
  export CAF_GOSSIP_TIMING=1
  tests/durability/durability_test.py build/release/tests/durability/durability_node --all
  tests/durability/transaction_test.py build/release/tests/durability/durability_node --rate 40
  tests/durability/saga_test.py build/release/tests/durability/durability_node --rate 20
}

# The ledgers on the three servers of packaging/patroni, while their primary fails.
step_patroni() {
  build release durability_node
  tests/durability/patroni_test.py build/release/tests/durability/durability_node
}

# 10 000 entities with a reminder each, while hosts change and in a quiet cluster.
step_reminders() {
  build release durability_node
  CAF_GOSSIP_TIMING=1 tests/durability/reminder_test.py build/release/tests/durability/durability_node
}

step_opentelemetry() {
  build dev exporting_node
  scripts/bootstrap --opentelemetry
  build/opentelemetry/bin/python tests/tracing/opentelemetry_test.py build/dev/tests/tracing/exporting_node
}

core_by_clang() {
  scripts/configure dev build/core-only-clang "${strict[@]}" -DCAF_GOSSIP_CORE_ONLY=ON
  cmake --build build/core-only-clang --target caf_gossip_core
}

# S1.5.4, S5.C2: with the steps `test`, `release` and this one both configurations are built, warnings
# as errors, by both compilers. S1.5.2: the core without CAF, Asio and FlatBuffers; its tests
# too. They may be installed on this machine, so the compiler's own list of what it read is the proof.
step_core_only() {
  env -i PATH="$PATH" HOME="${HOME:-/}" CCACHE_DIR="$CCACHE_DIR" scripts/configure core-only build/core-only \
    "${strict[@]}" -DCMAKE_DISABLE_FIND_PACKAGE_{CAF,FlatBuffers,Threads}=ON
  cmake --build build/core-only --target caf_gossip/all test_core
  ninja -C build/core-only -t deps >"$logs/core-only.deps"
  [[ $(wc -l <"$logs/core-only.deps") -gt 1000 ]] || { echo "no dependencies recorded"; return 1; }
  if grep -E '/include/(caf|flatbuffers|asio|boost/asio)/' "$logs/core-only.deps"; then
    echo "the core-only build read the headers above"
    return 1
  fi
  run_tests core-only -L '^unit$'
  run_tests core-only -R '^install\.without_caf$'
  core_by_clang
}

step_purity() {
  core_by_clang
  build release caf_gossip_core
  with_self_test check_purity build/core-only-clang/caf_gossip/libcaf_gossip_core.a
  scripts/check_purity build/release/caf_gossip/libcaf_gossip_core.a
}

# Where there are threads, but no CAF. The core and the wire format have none.
step_tsan() {
  build tsan test_net test_threads
  scripts/check_symbols build/tsan
  run_tests tsan -R '^(net|threads)\.'
}

# The actor tests, and the integration tests, which run them on real threads and sockets.
step_tsan_actors() {
  local caf="$root/build/caf-tsan"
  scripts/instrument_caf "$caf"
  build tsan test_actors test_integration topic_node peer_node ending_node exporting_node
  export LD_LIBRARY_PATH=$caf TSAN_OPTIONS="halt_on_error=1:second_deadlock_stack=1"
  [[ $(ldd build/tsan/tests/test_actors) == *"$caf/libcaf_core"* ]] || { echo "error: CAF is not instrumented"; return 1; }
  run_tests tsan -R '^(actors|integration)\.' -E '^integration\.(page|terminal|metrics|faults|names|package)$'
}

# The two commands of the README in a fresh root of today's stable Debian.
step_debian_13() {
  scripts/in_debian trixie bash -ec 'scripts/bootstrap --build
    scripts/configure demo build/dev -DCAF_GOSSIP_WERROR=ON
    scripts/demo
    CI=true scripts/test'
}

# The newest compilers, CMake and Boost of conda-forge, with the other libraries of this system. New warnings
# appear in the log, but do not fail the step, because they fail no user's build.
with_newest() { # <compiler>
  local tools=$root/build/newest-tools build=build/newest-$1 triplet
  triplet=$(g++ -print-multiarch)
  scripts/bootstrap --newest
  "$tools/bin/$1" --version
  "$tools/bin/cmake" --preset dev -B "$build" -DCAF_GOSSIP_COMPILE_TIMES=ON -DCAF_GOSSIP_CORE_FLAGS= \
    "-DCMAKE_CXX_COMPILER=$tools/bin/$1" "-DBoost_ROOT=$tools" "-DCMAKE_LIBRARY_ARCHITECTURE=$triplet" \
    "-DCMAKE_CXX_FLAGS=--sysroot=/ -B/usr/lib/$triplet -idirafter /usr/include/$triplet"
  "$tools/bin/cmake" --build "$build" -- -k 0
  scripts/run_tests "$build" -R '^(wire|net|examples)\.'
}

step_newest_gcc() { with_newest g++; }
step_newest_clang() { with_newest clang++; }
