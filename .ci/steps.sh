# The steps of .ci/run. Each stops at its first error, and builds what it needs.
# shellcheck shell=bash disable=SC2034,SC2154  # .ci/run reads common_settings, and sets root, logs, mode and seed

jobs=$(scripts/jobs)
export CCACHE_DIR="${CCACHE_DIR:-${XDG_CACHE_HOME:-${HOME:-$root/build}/.cache}/ccache}"
export UBSAN_OPTIONS="print_stacktrace=1:${UBSAN_OPTIONS:-}"
strict=(-DCAF_GOSSIP_WERROR=ON -DCAF_GOSSIP_COMPILE_TIMES=ON)
common_settings="${strict[*]} $UBSAN_OPTIONS"

# The linter, and the steps that mostly wait, run beside the others if the memory suffices.
idle=main waiting=main
if ((jobs > 1 && $(CAF_GOSSIP_JOBS='' scripts/jobs 9000) >= jobs)); then
  idle=idle waiting=waiting
fi

# -- inputs -----------------------------------------------------------------------------------------------------------

# A feature is finished when it has its entry under "Added". Rewording an entry or dating a release changes nothing.
finished_features() {
  awk '/^#/ { is_added = ($0 == "### Added") } is_added && /^- / { ++count } END { print count + 0 }' CHANGELOG.md
}

# The headers of the lower layers that the installed headers include, directly or not.
installed_core_headers() {
  local headers=(actors/include caf_gossip/wire/codec.hpp caf_gossip/net/{asio,memory}_transport.hpp) count=0
  while ((count != ${#headers[@]})); do
    count=${#headers[@]}
    mapfile -t headers < <({ printf '%s\n' "${headers[@]}"; grep -rhsoP '^#include "\Kcaf_gossip/[^"]+' "${headers[@]}"; } | sort -u)
  done
  files_in_snapshot "${headers[@]}"
}

caf_1() {
  echo "$CAF_GOSSIP_CAF_1_PREFIX"
  cat "$CAF_GOSSIP_CAF_1_PREFIX"/include/caf/{config,detail/build_config}.hpp 2>/dev/null || true
}

check_environment() { # <step>...
  local step prefix=${CAF_GOSSIP_CAF_1_PREFIX:-}
  for step in "$@"; do
    if contains @caf_1 "${inputs_of[$step]}" && [[ $prefix != /* || ! -e $prefix/include/caf/actor_system.hpp ]]; then
      usage_error "the step $step needs CAF 1.x, but CAF_GOSSIP_CAF_1_PREFIX is '$prefix';" \
        "expected the absolute path of an installation, which has include/caf/actor_system.hpp"
    fi
  done
}

build_system=(CMakeLists.txt CMakePresets.json cmake)
sources=("${build_system[@]}" actors benchmarks caf_gossip examples packaging schemas scripts simulator tests tools)
code=("${sources[@]}" ':!*.md')
manual=(docs '*.md')
everything=("${sources[@]}" "${manual[@]}" mkdocs.yml .ci .github)
simulator=("${build_system[@]}" caf_gossip simulator tools/gossip_sim tests/simulation ':!*.md')
feature=(@finished_features)
platform=("${feature[@]}" "${build_system[@]}" {actors,caf_gossip,tools}/CMakeLists.txt packaging scripts/bootstrap
          actors/include @installed_core_headers ':!*.md')

# -- which steps run when, in which lane, and what their passes depend on ---------------------------------------------

always=plain,full,release
register $always,nightly alone bootstrap -- scripts/bootstrap
register $always $idle lint -- "${code[@]}" .clang-tidy
register $always main decoders -- "${code[@]}"
register $always main test -- "${code[@]}" .ci
register $always main format -- "${code[@]}" .clang-format
register $always main scripts -- "${code[@]}" .ci .eslintrc.json
register $always main layers seam -- "${code[@]}"
register $always main links site recipes -- "${everything[@]}"
register $always main declarations -- "${code[@]}"
register $always main api-docs -- actors caf_gossip scripts 'docs/Doxyfile*' docs/internals/architecture.md docs/reference/api.md

register release $waiting faults transactions saga-faults previous-release -- "${code[@]}"
register full,release main release install purity -- "${code[@]}"
register full,release main chaos entities effects sagas -- "${simulator[@]}"
register release main sanitize-actors -- "${code[@]}"
register release main caf-1-actors -- "${code[@]}" @caf_1

register full,release main core-only tests-by-g++ newest-gcc newest-clang -- "${platform[@]}"
register full,release main opentelemetry -- "${platform[@]}" tests/tracing
register full,release main debian-13 -- "${platform[@]}" scripts/in_debian
register full,release main deployment -- "${platform[@]}" scripts/check_deployment tests/deployment .github .dockerignore
register nightly,release main package -- "${platform[@]}" scripts/package
register release main caf-1-release -- "${platform[@]}" tests/install @caf_1
register release main manual -- "${sources[@]}" "${manual[@]}" @caf_1

register full,release main sanitize includes tsan tsan-actors -- "${feature[@]}"
register nightly,release main scenarios -- "${feature[@]}"
register release main caf-1 -- "${feature[@]}" @caf_1
register release main mixed-caf -- "${feature[@]}" schemas ':!*.md' @caf_1
register full,release alone soak -- "${feature[@]}" benchmarks/soak
register full,release alone timing -- "${feature[@]}" tests/timing
register full,release alone rollout -- "${feature[@]}" tests/demo/shop_rollout_test.py
register full,release alone durability patroni reminders -- "${feature[@]}" 'tests/durability/*.py'
register full,release $waiting cells -- "${feature[@]}" examples/cells 'tests/durability/*.py'
register nightly,release alone network-faults -- "${feature[@]}" tests/faults
register nightly,release alone zones -- "${feature[@]}" 'tests/durability/*.py'
register nightly,release alone flood -- "${feature[@]}" benchmarks/flood
register nightly,release alone all-releases -- "${feature[@]}" scripts/check_released

register nightly main long-chaos endurance -- "${simulator[@]}"
register nightly alone long-soak -- "${code[@]}"

# -- the steps --------------------------------------------------------------------------------------------------------

configure() { # <preset>
  local options=("${strict[@]}")
  case $1 in
    release) options+=(-DCAF_GOSSIP_BENCHMARKS=ON) ;;
    caf-1*) local -x CMAKE_PREFIX_PATH=$CAF_GOSSIP_CAF_1_PREFIX${CMAKE_PREFIX_PATH:+:$CMAKE_PREFIX_PATH} ;;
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
  if [[ $mode == full ]]; then options=(--all); fi
  build merged caf_gossip_schema merged_tests
  tests/scripts/lint_cache.py
  scripts/lint build/merged "${options[@]}"
}

step_includes() {
  build merged caf_gossip_schema merged_tests
  with_self_test check_includes build/merged
}

step_test() {
  if [[ $mode == full ]]; then export CAF_GOSSIP_ALL_ROUNDS=1; fi
  configure dev
  scripts/test
}

test_preset() { # <preset> <ctest option>...
  build "$1" all
  run_tests "$@"
}

step_sanitize() { CAF_GOSSIP_ALL_ROUNDS=1 test_preset sanitize; }
step_sanitize_actors() { test_preset sanitize -L '^(actors|integration)$'; }
step_caf_1() { test_preset caf-1; }
step_caf_1_actors() { test_preset caf-1 -L '^(actors|integration)$'; }

step_mixed_caf() {
  build dev peer_node topic_node durability_node
  build caf-1 peer_node topic_node durability_node
  scripts/check_mixed build/dev build/caf-1
}

step_decoders() {
  build decoders test_wire test_fuzz test_net
  run_tests decoders -R '^(wire|fuzz|net)\.'
}

# g++ sees the tests in the steps core-only and tests-by-g++.
step_release() {
  build release {caf_gossip,actors,examples,tools,benchmarks}/all
  benchmarks/feed/run.py build/release/benchmarks/bench_feed_node --only unused
}

# Checks the tests with g++, without generating code. The step `test` runs them, compiled by clang++.
step_tests_by_g__() {
  local programs=(test_{wire,net,threads,cluster,actors,stores,postgres,integration,simulation}) commands
  build release caf_gossip_schema merged_tests
  mapfile -t commands < <(ninja -C build/release -t commands "${programs[@]}" \
    | sed -n '/\/merged\/.* -c /s/ -c / -fsyntax-only -c /p')
  [[ ${#commands[@]} -ge ${#programs[@]} ]] || { echo "only ${#commands[@]} sources of tests found"; return 1; }
  (cd build/release && printf '%s\n' "${commands[@]}" | xargs -d '\n' -P "$jobs" -I '{}' sh -c '{}')
}

# Divides new seeds among the CPUs. The backstop for a hang is an hour per thousand seeds, and at least an hour.
simulate() { # <scenario> <seeds> <option of gossip_sim>...
  local share=$((($2 + jobs - 1) / jobs)) backstop=$((3600 * ($2 > 1000 ? $2 : 1000) / 1000))
  echo "gossip_sim --scenario $1 --seed $seed --seeds $2 ${*:3}"
  seq "$seed" "$share" $((seed + $2 - 1)) | xargs -P "$jobs" -n 1 timeout --foreground "$backstop" \
    build/release/tools/gossip_sim --scenario "$1" "${@:3}" --seeds "$share" --seed
}

prepare_simulator() {
  draw_seed
  build release gossip_sim
}

step_chaos() {
  prepare_simulator
  simulate chaos 1000
}

step_entities() {
  prepare_simulator
  simulate entities 10000
}

step_effects() {
  prepare_simulator
  simulate effects 10000
  simulate backlog 216
}

step_sagas() {
  prepare_simulator
  simulate sagas 10000
  tests/simulation/planted_faults.py build/release
}

step_long_chaos() {
  prepare_simulator
  simulate chaos 5000 --nodes 20 --minutes 1
  simulate chaos 5000 --nodes 20 --minutes 1 --loss 0.1
}

step_endurance() {
  prepare_simulator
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
  prepare_simulator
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

step_soak() {
  step_release
  benchmarks/soak --minutes 2 --picture "$logs/soak.svg"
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
test_installation() { # <preset> <seam>
  build "$1" {caf_gossip,actors,tools}/all
  CMAKE_CXX_COMPILER_LAUNCHER=ccache run_tests "$1" -R '^install' --parallel "$jobs"
  tests/install/check_changed_pages.py "$logs/$2.pages" "$2"
}

step_install() { test_installation release caf_0_17; }
step_caf_1_release() { test_installation caf-1-release caf_1; }
step_package() { scripts/package --check; }

# What the steps test, install and caf-1-release would find after a change to documents alone.
step_manual() {
  local readers
  readers=$(grep -rlE '["/]docs["/]|README\.md|CONTRIBUTING\.md' tests --include='*.cpp' --include='*_test.py' \
    | sed -E 's,.*/,,; s/(_test\.py|\.cpp)$//' | paste -sd '|')
  test_preset dev -R "\\.($readers)\$"
  build caf-1 all
  export CMAKE_CXX_COMPILER_LAUNCHER=ccache
  tests/install/check_changed_pages.py "$logs/caf_0_17.pages" caf_0_17 build/dev
  tests/install/check_changed_pages.py "$logs/caf_1.pages" caf_1 build/caf-1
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

# These four assert no promise about time, so they can run beside other steps.
step_faults() {
  draw_seed
  build release durability_node
  tests/durability/durability_test.py build/release/tests/durability/durability_node --rotate "$seed"
}

step_transactions() {
  build release durability_node
  tests/durability/transaction_test.py build/release/tests/durability/durability_node --rate 40
}

step_saga_faults() {
  build release durability_node
  tests/durability/saga_test.py build/release/tests/durability/durability_node --rate 20
}

step_previous_release() { check_released --release previous; }

check_released() { # <option>...
  build release actor_peer cluster_node topic_node durability_node members cells
  scripts/check_released build/release "$@"
}

step_all_releases() { CAF_GOSSIP_TIMING=1 check_released; }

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
  draw_seed
  tests/durability/cells_test.py build/release/examples/cells --runs 20 --long-outage --seed "$seed"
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
  cmake --build build/core-only-clang --target caf_gossip_{core,entity_core}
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
  build release caf_gossip_{core,entity_core}
  with_self_test check_purity build/core-only-clang/caf_gossip/libcaf_gossip_{core,entity_core}.a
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
  "$tools/bin/cmake" --preset dev -B "$build" -DCAF_GOSSIP_COMPILE_TIMES=ON -DCAF_GOSSIP_CORE_FLAGS= \
    "-DCMAKE_CXX_COMPILER=$tools/bin/$1" "-DBoost_ROOT=$tools" "-DCMAKE_LIBRARY_ARCHITECTURE=$triplet" \
    "-DCMAKE_CXX_FLAGS=--sysroot=/ -B/usr/lib/$triplet -idirafter /usr/include/$triplet"
  "$tools/bin/cmake" --build "$build" -- -k 0
  scripts/run_tests "$build" -R '^(wire|net|examples)\.'
}

step_newest_gcc() { with_newest g++; }
step_newest_clang() { with_newest clang++; }
