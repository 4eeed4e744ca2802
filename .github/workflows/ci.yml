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
  full:
    name: All checks
    runs-on: ubuntu-latest
    timeout-minutes: 45
    # Debian 12 ships redis-server 7.0.15, which the differential tests compare with.
    container:
      image: node:24-bookworm
      # Reaps the child processes that tests kill.
      options: --init
    steps:
      - uses: actions/checkout@v6
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # This includes Node 20, and the comparison with Redis 8.8. A missing server or a skipped test fails it.
      - run: .ci/run

  # These systems have no redis-server 7.0.15, so the tests that compare with it run only in the job above.
  other-systems:
    name: npm test (Node ${{ matrix.node }}, ${{ matrix.os }})
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
        node: [20, 22, 24]
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: npm ci
      - run: npm test
