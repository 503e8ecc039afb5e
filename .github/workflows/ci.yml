# Runs .ci/run for each change, and with --nightly each night, which gates nothing. .ci/README.md lists the steps.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      image: debian:bookworm
      # The fault tests create network and mount namespaces.
      options: --privileged --init --shm-size=1g
    env:
      CCACHE_DIR: /ccache
      XDG_CACHE_HOME: /ccache/xdg # for scripts/lint and scripts/check_released
      LANG: C.UTF-8
      MODE: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 'nightly' || 'plain' }}
    steps:
      - name: Install what the actions need
        run: apt-get update -qq && apt-get install -qq --no-install-recommends ca-certificates git zstd
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # Some checks compare this tree with released commits.
          persist-credentials: false
      - name: Create the machine id that a test reads
        run: tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id
      - name: Trust the checkout
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/cache@v4
        with:
          path: /ccache
          key: ccache-${{ env.MODE }}-${{ github.run_id }}
          restore-keys: |
            ccache-${{ env.MODE }}-
            ccache-
      - name: Install micromamba for the steps deployment and newest
        if: env.MODE == 'nightly'
        uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - if: env.MODE == 'plain'
        run: .ci/run
      - if: env.MODE == 'nightly'
        name: Run the nightly steps but those for CAF 1.x, which Debian lacks
        run: .ci/run --nightly --list | grep -vx -e caf-1 -e caf-1-release -e mixed-caf | xargs .ci/run --nightly
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ env.MODE }}
          path: build/ci
