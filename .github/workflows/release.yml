name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: |
          micromamba create -y -q -p "$RUNNER_TEMP/tools" -c conda-forge kubernetes-helm=4 syft=1.44
          echo "$RUNNER_TEMP/tools/bin" >>"$GITHUB_PATH"
      - run: |
          sudo apt-get update
          sudo apt-get install -y python3-build python3-setuptools python3-wheel
          npm install --prefix txn-client/typescript
      - run: source .ci/install-java && mvn -B -DskipTests package
      - run: .ci/release "$GITHUB_REF_NAME"
      - name: Start a cluster from the image
        run: |
          docker load -i target/release/*-image.tar
          cd terraform/compose
          docker compose up -d
          docker compose run --rm init
          curl --fail --retry 10 --retry-all-errors 127.0.0.1:6101/v1/put -d '{"key": "alice", "value": "50"}'
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: target/release

  # Separate, so that the build's plugins never see a token that can publish.
  publish:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - run: |
          sha256sum --check SHA256SUMS
          version=${GITHUB_REF_NAME#v}
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$version
          docker load -i "meridian-$version-image.tar"
          docker tag "meridian:$version" "$image"
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker push "$image"
          gh release create "$GITHUB_REF_NAME" ./* --repo "$GITHUB_REPOSITORY" --verify-tag --notes "Image: $image"
