# The searches that take too long for CI, with a new seed every night.
name: Soak

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  soak:
    name: ${{ matrix.group }}
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        group: [tests, fuzzers, locks, storage, replication, races, node, windows, clients, hosts]
    container:
      image: node:26-bookworm
      # ci.yml explains these.
      options: --init --cap-add=SYS_ADMIN --cap-add=NET_ADMIN --security-opt apparmor=unconfined
    steps:
      - uses: actions/checkout@v6
        with:
          # The replication group builds the last release from the history.
          fetch-depth: 0
      # .ci/windows fetches from the checkout.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/soak ${{ matrix.group }}
