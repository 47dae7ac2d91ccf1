name: Dependency audit

on:
  schedule:
    - cron: "43 5 * * *"
  pull_request:
    paths: ["**/packages.lock.json"]
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: make audit
