# Publishes tidelock and tidelock-redlock to npm when a version tag is pushed. build/releasing.md lists the steps.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  publish:
    needs: ci
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: read
      # Lets npm identify this workflow as the package's trusted publisher, and sign the provenance statement.
      id-token: write
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          # Trusted publishing needs npm 11.5.1 or later, which Node 26 includes.
          node-version: 26
          registry-url: https://registry.npmjs.org
          # A release must not be built from a cache that another workflow could have written.
          package-manager-cache: false
      - name: Check package.json
        run: |
          version=$(jq -r .version package.json)
          if [ "v$version" != "$GITHUB_REF_NAME" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but package.json has version $version."
            exit 1
          fi
          if ! jq -e .repository package.json >/dev/null; then
            echo "::error::Provenance requires the repository field in package.json. See build/releasing.md."
            exit 1
          fi
      - run: npm ci
      # Skips a package whose version is already published, so you can rerun this job.
      - run: .ci/publish --provenance
