# These jobs have never run, so they are started by hand. Once they pass, move them to ci.yml.
name: macOS and Windows

on:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # These systems have no redis-server 7.0.15, so the tests that compare with it run only in ci.yml.
  other-systems:
    name: npm test (${{ matrix.os }})
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm test
