name: CI

on:
  push:
    branches: ["**"] # for a tag, the release workflow calls this one
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  lint:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: .ci/run lint

  test:
    needs: lint
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        stage: [quick, integration, simulation, mutants, terraform, compatibility]
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: ./.github/actions/setup
      # The cloud modules are tested in a network namespace, which Ubuntu denies to ordinary users.
      - if: matrix.stage == 'terraform'
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run ${{ matrix.stage }}
        env:
          CI_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.stage }}
          path: |
            target/ci
            **/target/**/*-reports
