name: CI

on:
  push:
    branches: [main]
  pull_request:
  # The release workflow runs these jobs before it publishes.
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  linux:
    name: ${{ matrix.group }}
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        group: [checks, tests, slow, package, platforms]
    # Debian 12 ships redis-server 7.0.15, which the differential tests compare with.
    container:
      image: node:26-bookworm
      # --init reaps the child processes that tests kill. The capabilities let tests create a network namespace and bring up its
      # loopback, which keeps Wrangler offline. Wine needs a bind mount, which Docker's AppArmor profile forbids.
      # .ci/confined runs a command with the same ones.
      options: --init --cap-add=SYS_ADMIN --cap-add=NET_ADMIN --security-opt apparmor=unconfined
    steps:
      - uses: actions/checkout@v6
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/cache@v5
        with:
          path: ~/.npm
          key: npm-${{ matrix.group }}-${{ hashFiles('package-lock.json', '.ci/*', 'test/package/install.ts') }}
      # A missing server or a skipped test fails it.
      - run: .ci/run ${{ matrix.group }}
