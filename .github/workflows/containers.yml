name: Containers

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

jobs:
  image:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {os: ubuntu-24.04, buildkit: "0"}
          - {os: ubuntu-24.04-arm, buildkit: "1"}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
      - run: sudo apt-get update && sudo apt-get install --yes kcat
      - run: docker build -t walrus .
        env:
          DOCKER_BUILDKIT: ${{ matrix.buildkit }}
      - run: docker compose build
        if: matrix.buildkit == '1'
      - run: eng/test-image
