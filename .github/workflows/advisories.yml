name: Advisories

on:
  schedule:
    - cron: "43 5 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  scan:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: |
          micromamba create -y -q -p "$RUNNER_TEMP/tools" -c conda-forge syft=1.44 grype
          echo "$RUNNER_TEMP/tools/bin" >>"$GITHUB_PATH"
      - run: source .ci/install-java && mvn -B -DskipTests package
      - name: Write the SBOM of the image, as a release does
        run: |
          terraform/image/build coordinator/dist/target/meridian-*.tar.gz target/image.tar
          syft scan docker-archive:target/image.tar --output cyclonedx-json=target/sbom.json
      - run: grype sbom:target/sbom.json --fail-on medium
