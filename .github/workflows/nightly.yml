name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  lanes:
    uses: ./.github/workflows/lanes.yml
    with:
      lanes: proof search
      targets: bench-limits
