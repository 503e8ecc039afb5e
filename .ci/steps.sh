# The steps of .ci/run. Each stops at its first error, and builds what it needs.
# shellcheck shell=bash disable=SC2154  # .ci/run sets root, logs, mode and seed

jobs=$(scripts/jobs)
export CCACHE_DIR="${CCACHE_DIR:-${XDG_CACHE_HOME:-${HOME:-$root/build}/.cache}/ccache}"
export CCACHE_BASEDIR=$root # for the projects that tests build
export UBSAN_OPTIONS="print_stacktrace=1:${UBSAN_OPTIONS:-}"
strict=(-DCAF_GOSSIP_WERROR=ON -DCAF_GOSSIP_CPU_TIMES=ON)

# The linter, and the steps that mostly wait, run beside the others if the memory suffices.
idle=main waiting=main
if ((jobs > 1 && $(CAF_GOSSIP_JOBS='' scripts/jobs 9000) >= jobs)); then
  idle=idle waiting=waiting
fi

# The sanitizers run on CAF 1.x if it is at hand, because most users have it. The release check requires that.
sanitized=sanitize-libraries
if [[ -n ${CAF_GOSSIP_CAF_1_PREFIX:-} ]]; then sanitized="caf-1-sanitize"; fi

needs_caf_1() { # <step>
  case $1 in
    caf-1* | mixed-caf) ;;
    sanitize-core | sanitize-cluster | sanitize-actors | sanitize-stores) [[ $mode == release || $sanitized == caf-1-sanitize ]] ;;
    *) false ;;
  esac
}

check_environment() { # <step>...
  local step prefix=${CAF_GOSSIP_CAF_1_PREFIX:-} refused=() others=()
  [[ $prefix != /* || ! -e $prefix/include/caf/actor_system.hpp ]] || return 0
  for step in "$@"; do
    if needs_caf_1 "$step"; then refused+=("$step"); else others+=("$step"); fi
  done
  ((${#refused[@]} == 0)) || usage_error "CAF 1.x is needed by ${refused[*]}, but CAF_GOSSIP_CAF_1_PREFIX is '$prefix';" \
    "expected the absolute path of an installation, which has include/caf/actor_system.hpp." \
    "${others[*]:+To run only the other steps: $this_command ${others[*]}}"
}

# -- which steps run when, and in which lane --------------------------------------------------------------------------

register plain,release,nightly alone bootstrap
register plain,nightly $idle lint
register plain main decoders
register plain,nightly main test
register plain main format scripts layers seam links site recipes api-listing api-docs

# The release check has no step of the above. Each step that needs a build follows the one that makes most of it.
register release $waiting upgrade
register release main sanitize-core sanitize-cluster sanitize-actors caf-1-manual
register release,nightly main libraries install manual purity chaos discovery entities effects sagas
register release main faults transactions saga-faults

register changed main sanitize-stores sanitize-caf-0
register nightly main programs released-samples sanitize caf-1
register nightly main core-only newest-gcc newest-clang opentelemetry debian-13 deployment package
register nightly main caf-1-release mixed-caf includes tsan tsan-actors scenarios tables long-chaos endurance
register nightly $waiting cells fleet
register nightly alone timing rollout durability patroni reminders network-faults zones flood long-soak

# -- the steps --------------------------------------------------------------------------------------------------------

is_nightly() { [[ $mode == nightly ]]; }

configure() { # <preset> <CMake option>...
  local options=("${strict[@]}" "${@:2}")
  [[ $1 != release ]] || options+=(-DCAF_GOSSIP_BENCHMARKS=ON)
  case $1 in
    caf-1*) local -x CMAKE_PREFIX_PATH=$CAF_GOSSIP_CAF_1_PREFIX${CMAKE_PREFIX_PATH:+:$CMAKE_PREFIX_PATH} ;;
    # Without the prefix, CMake would prefer a CAF 1.x in /usr/local or /opt to Debian's.
    *) options+=(-DCAF_GOSSIP_REQUIRE_CAF=0.17 -DCMAKE_PREFIX_PATH=/usr) ;;
  esac
  scripts/configure "$1" "build/$1" "${options[@]}"
}

build() { # <preset> <target>...
  {
    flock 9 # Steps in different lanes share build directories.
    configure "$1"
    cmake --build "build/$1" --target "${@:2}"
  } 9>"$logs/$1.lock"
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
step_layers() { scripts/check_layers; }
step_seam() { with_self_test check_seam; }
step_links() { with_self_test check_links; }
step_site() { with_self_test check_site; }
step_recipes() { with_self_test check_recipes; }

step_api_listing() {
  build dev {caf_gossip,actors,tools}/all
  tests/scripts/api_listing.py
  scripts/api_listing --check build/dev
}

step_api_docs() {
  doxygen docs/Doxyfile
  scripts/api_docs
}

step_lint() {
  local options=()
  if is_nightly; then options=(--all); fi
  build merged caf_gossip_schema merged_tests
  tests/scripts/lint.py
  scripts/lint build/merged "${options[@]}"
}

step_includes() {
  build merged caf_gossip_schema merged_tests
  with_self_test check_includes build/merged
}

step_test() {
  if is_nightly; then export CAF_GOSSIP_ALL_ROUNDS=1; fi
  configure dev
  scripts/test
}

# Builds only the programs that the selected tests name.
build_and_test() { # <preset> <ctest option>...
  local directory=build/$1 programs
  build "$1" caf_gossip_schema
  programs=$(ctest --test-dir "$directory" --show-only=json-v1 "${@:2}" | grep -oP "\"\Q$root/$directory/\E\K[^\"]+" \
    | sort -u | grep -Fxf <(ninja -C "$directory" -t targets all | cut -d: -f1))
  # shellcheck disable=SC2086  # one word for each program
  build "$1" $programs
  run_tests "$@"
}

step_sanitize() {
  export CAF_GOSSIP_ALL_ROUNDS=1
  build sanitize all
  run_tests sanitize
}

# The step `decoders` has the other tests below CAF. Its core is not optimized, so simulations would take minutes there.
wire_simulations='^wire\..*_cost$'
step_sanitize_core() { build_and_test $sanitized -R "^(core|tables|threads)\\.|$wire_simulations"; }
step_sanitize_cluster() { build_and_test $sanitized -L '^test_cluster$'; }
step_sanitize_actors() { build_and_test $sanitized -L '^test_actors$'; }
step_sanitize_stores() { build_and_test $sanitized -L '^test_(stores|postgres)$'; }
step_sanitize_caf_0() { build_and_test sanitize-libraries -L '^test_(cluster|actors)$'; }

# The tests below CAF are the same programs as in the step `test`.
step_caf_1() {
  build caf-1 {caf_gossip,actors,tools}/all
  build_and_test caf-1 -LE '^(unit|simulation|transport)$'
}

step_caf_1_manual() {
  build caf-1 {caf_gossip,actors,tools}/all
  configure caf-1 -DCAF_GOSSIP_PACKAGE_TESTS=ON
  CMAKE_CXX_COMPILER_LAUNCHER=ccache run_tests caf-1 -R "$manual_tests|^manual\\.message_table$"
}

step_mixed_caf() {
  build dev peer_node topic_node durability_node
  build caf-1 peer_node topic_node durability_node
  scripts/check_mixed build/dev build/caf-1
}

step_decoders() {
  build decoders test_wire test_fuzz test_net
  run_tests decoders -R '^(wire|fuzz|net)\.' -E "$wire_simulations"
}

# g++ sees the tests in the steps core-only and newest-gcc.
step_libraries() {
  build release {caf_gossip,actors,tools}/all bench_feed_node
  benchmarks/feed/run.py build/release/benchmarks/bench_feed_node --only unused
}

step_programs() { build release {examples,benchmarks}/all; }

# Divides the seeds among the CPUs. The backstop for a hang is an hour per thousand seeds, and at least an hour.
simulate() { # <scenario> <seeds> <option of gossip_sim>...
  local share=$((($2 + jobs - 1) / jobs)) backstop=$((3600 * ($2 > 1000 ? $2 : 1000) / 1000)) offset
  echo "gossip_sim --scenario $1 --seed $seed --seeds $2 ${*:3}"
  for ((offset = 0; offset < $2; offset += share)); do
    echo --seed $((seed + offset)) --seeds $(($2 - offset < share ? $2 - offset : share))
  done | xargs -P "$jobs" -L 1 timeout --foreground "$backstop" build/release/tools/gossip_sim --scenario "$1" "${@:3}"
}

sweep() { # <scenario> <seeds for a release> <seeds at night>
  build release gossip_sim
  if is_nightly; then simulate "$1" "$3"; else simulate "$1" "$2"; fi
}

step_chaos() { sweep chaos 100 1000; }
step_discovery() { sweep discovery 300 6000; }

step_entities() {
  sweep entities 500 10000
  sweep outages 100 2000
  sweep seats 300 3000
  if is_nightly; then tests/simulation/planted_faults.py build/release seats; fi
}

step_effects() {
  sweep effects 500 10000
  simulate backlog 216 # each variant once
}

step_sagas() {
  sweep sagas 500 10000
  if is_nightly; then tests/simulation/planted_faults.py build/release sagas; fi
}

step_tables() {
  build release test_tables
  CAF_GOSSIP_SEEDS=2000 build/release/tests/test_tables --run_test=table_faults
  tests/tables/planted_faults.py build/release
}

step_fleet() {
  build release fleet_node
  tests/tables/fleet_test.py build/release/tests/tables/fleet_node
  tests/tables/fleet_test.py build/release/tests/tables/fleet_node --growth
}

step_long_chaos() {
  build release gossip_sim
  simulate chaos 5000 --nodes 20 --minutes 1
  simulate chaos 5000 --nodes 20 --minutes 1 --loss 0.1
}

step_endurance() {
  build release gossip_sim
  seq "$seed" $((seed + 19)) | xargs -t -P "$jobs" -n 1 \
    build/release/tools/gossip_sim --scenario endurance --nodes 100 --minutes 1440 --loss 0.1 --seed
}

# The bounds belong to the figures in docs/internals/measurements.md, so they use the seeds of these figures.
expect_bounds() { # <scenario> <seeds> <option of gossip_sim>...
  echo "gossip_sim --scenario $1 --seeds $2 ${*:3}"
  build/release/tools/gossip_sim --scenario "$1" --seeds "$2" "${@:3}"
}

step_scenarios() {
  local all_have_it=(--expect "time to all nodes max<=2000") nodes minutes
  build release gossip_sim
  simulate endurance 2 --nodes 100 --minutes 15 --loss 0.1
  simulate host-loss 20 --nodes 1000 --without-state
  simulate unstable 20 --nodes 1000 --minutes 3 --without-state
  simulate links 300 --nodes 50 --without-state
  simulate partition 20 --nodes 20 --minutes 60
  simulate reused-address 20
  simulate flapping 20 --nodes 20
  simulate chaos 400 --zones 3
  simulate entities 400 --zones 2
  simulate entities 400 --types 4
  simulate entities 80 --nodes 30
  simulate entities 10 --nodes 300

  expect_bounds update 20 --nodes 100 --expect "time to a node p99<=50" "${all_have_it[@]}"
  expect_bounds update 20 --nodes 1000 --expect "time to a node p99<=100" "${all_have_it[@]}"
  for nodes in 100 1000; do expect_bounds update 20 --nodes $nodes --loss 0.3 "${all_have_it[@]}"; done
  for nodes in 10 100 1000; do expect_bounds idle 20 --nodes $nodes --expect "bytes per node<=300"; done
  expect_bounds kill 20 --nodes 32 --expect "seen dead after max<=150"
  expect_bounds kill 20 --nodes 1000 --without-state --expect "seen dead after max<=150"
  expect_bounds host-loss 20 --nodes 100 --expect "seen dead after max<=3000"
  expect_bounds join 20 --nodes 1000 --without-state --expect "all see all after<=5000"
  for minutes in 0.1 1 10; do
    expect_bounds partition 20 --nodes 6 --minutes $minutes --expect "whole again after<=5000"
  done
  expect_bounds partition 20 --nodes 100 --minutes 5 --expect "whole again after<=5000" \
    --expect "same state again after<=10000"
  expect_bounds restart 20 --expect "back after 2000 ms<=100"
  expect_bounds pause 20 --expect "back after a pause of 10 s<=500"
  expect_bounds unheard 20 --expect "back after 20 s<=3000" --expect "back after 300 s<=3000"
  expect_bounds survivors 400 --expect "whole after the last start<=5000"
  expect_bounds form 400 --expect "one cluster after<=10000"
  expect_bounds zones 1 --nodes 300 --expect "cross-zone bytes of 100 B ratio<=0.25"
  expect_bounds regions 1 --nodes 300 --set profile=wan --expect "cross-zone bytes of 100 B ratio<=0.25"
  for nodes in 100 300 1000; do
    expect_bounds placement 1 --write-through --nodes $nodes \
      --expect "join messages<=$((6 * nodes + 400))" --expect "kill messages<=800"
  done
  expect_bounds kill 1 --nodes 10000 --without-state --expect "peak memory<=4096"
}

step_long_soak() {
  build release gossipd actor_peer
  benchmarks/soak --picture "$logs/long-soak.svg"
}

step_flood() {
  build release gossipd
  benchmarks/flood
}

# With ccache, the tests' own projects compile again only if they or the installed headers have changed.
test_installation() { # <preset> <ctest option>...
  build "$1" {caf_gossip,actors,tools}/all
  CMAKE_CXX_COMPILER_LAUNCHER=ccache run_tests "$@" --parallel "$jobs"
}

# The step `test` has install.components, which does not use the build.
manual_tests='^install\.(snippets|tutorial)$'
step_install() { test_installation release -R '^install' -E "$manual_tests|^install\\.components$"; }
step_manual() { test_installation release -R "$manual_tests"; }
step_package() { scripts/package --check; }

step_released_samples() {
  build release {caf_gossip,actors,tools}/all
  scripts/check_released_samples build/release
  core_by_clang
  scripts/check_released_samples build/core-only-clang
}

step_caf_1_release() {
  test_installation caf-1-release -R '^install'
  scripts/check_released_samples build/caf-1-release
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
  tests/durability/durability_test.py build/release/tests/durability/durability_node --defaults
  tests/durability/transaction_test.py build/release/tests/durability/durability_node --rate 40
  tests/durability/saga_test.py build/release/tests/durability/durability_node --rate 20
}

# These four assert no promise about time. The first three do not run beside the test suite, where their hosts get too
# little CPU: a keyed call then outlasts a partition, and gives up after its third lost connection.
step_faults() {
  build release durability_node
  tests/durability/durability_test.py build/release/tests/durability/durability_node --rotate "$seed"
  tests/durability/durability_test.py build/release/tests/durability/durability_node --defaults \
    kill-one freeze-15 partition-20 rolling-restart
}

step_transactions() {
  build release durability_node
  tests/durability/transaction_test.py build/release/tests/durability/durability_node --rate 40
}

step_saga_faults() {
  build release durability_node
  tests/durability/saga_test.py build/release/tests/durability/durability_node --rate 20
}

step_upgrade() {
  build dev cluster_node peer_node topic_node durability_node stored_node fleet_node cells members
  scripts/check_released build/dev
}

step_network_faults() {
  build release gossipd
  CAF_GOSSIP_TIMING=1 tests/faults/faults_test.py build/release/tools/gossipd
}

step_zones() {
  build release durability_node
  CAF_GOSSIP_TIMING=1 tests/durability/zones_test.py build/release/tests/durability/durability_node
}

# The example on three PostgreSQL servers. Each run kills a server and a host.
step_cells() {
  build release cells
  tests/durability/cells_test.py build/release/examples/cells --runs 20 --long-outage --seed "$seed"
}

# The ledgers and the sagas on the three servers of packaging/patroni, while their primary fails.
step_patroni() {
  local node=build/release/tests/durability/durability_node
  build release durability_node
  tests/durability/patroni_test.py $node
  tests/durability/patroni_test.py $node --pooler crash switchover kill
  tests/durability/patroni_test.py $node --sagas isolate kill switchover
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
  cmake --build build/core-only-clang --target caf_gossip_{core,entity_core}
}

# S1.5.4, S5.C2: with the steps `test`, `libraries` and this one both configurations are built, warnings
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

# The step `test` checks the archives that clang makes.
step_purity() {
  build release caf_gossip_{core,entity_core}
  scripts/check_purity build/release/caf_gossip/libcaf_gossip_{core,entity_core}.a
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
  build tsan test_cluster test_actors test_integration topic_node peer_node ending_node exporting_node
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
  "$tools/bin/cmake" --preset dev -B "$build" -DCAF_GOSSIP_CPU_TIMES=ON -DCAF_GOSSIP_CORE_FLAGS= \
    "-DCMAKE_CXX_COMPILER=$tools/bin/$1" "-DBoost_ROOT=$tools" "-DCMAKE_LIBRARY_ARCHITECTURE=$triplet" \
    "-DCMAKE_CXX_FLAGS=--sysroot=/ -B/usr/lib/$triplet -idirafter /usr/include/$triplet"
  "$tools/bin/cmake" --build "$build" -- -k 0
  scripts/run_tests "$build" -R '^(wire|net|examples)\.'
}

step_newest_gcc() { with_newest g++; }
step_newest_clang() { with_newest clang++; }
