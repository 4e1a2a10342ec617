name: Gate

on:
  push:
    branches: ['**']
  pull_request:

permissions:
  contents: read

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 100
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # The compatibility tests build earlier releases.
          persist-credentials: false
      - run: .ci/in-container .ci/run
        env:
          CHANGED_SINCE: ${{ github.event.pull_request.base.sha || github.event.before }}
          PULL_IMAGES: 1
