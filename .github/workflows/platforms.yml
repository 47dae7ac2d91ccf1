name: Platforms

on:
  pull_request:
    paths:
      - charts/**
      - docs/containers/**
      - Dockerfile
      - docker-compose.yml
      - Directory.Packages.props
      - global.json
      - eng/debian/**
      - eng/licenses/**
      - eng/platforms/**
      - eng/pack*
      - eng/standalone*
      - tests/Walrus.EndToEnd.Tests/Containers/**
      - tests/Walrus.EndToEnd.Tests/Kubernetes/**
  workflow_dispatch:

permissions:
  contents: read

jobs:
  lanes:
    uses: ./.github/workflows/lanes.yml
    with:
      lanes: platforms
