name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  lint:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: .ci/run full lint

  test:
    needs: lint
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        stage: [quick, integration, simulation, mutants, terraform, compatibility]
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: ./.github/actions/setup
      # As root, because the tests of full disks and of machine images mount file systems.
      - run: |
          until sudo --preserve-env env "PATH=$PATH" .ci/run full ${{ matrix.stage }}; do
            [ $? = 75 ] # parts remain
          done
        env:
          MACHINE: "yes"
          # Its histories belong to other projects, and are not in this repository.
          CI_MAY_SKIP: CorpusTest|RegressionJudgeTest
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.stage }}
          path: |
            target/ci
            **/target/**/*-reports
