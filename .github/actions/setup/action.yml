name: Set up the build
description: Provides the tools with which .ci/run installs everything else.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: "25"
        cache: maven
    - uses: actions/setup-node@v7
      with:
        node-version: "26"
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
    - uses: hashicorp/setup-terraform@v4
      with:
        terraform_wrapper: false
    # The SQL tests compare results with this release of PostgreSQL.
    - shell: bash
      run: |
        sudo /usr/share/postgresql-common/pgdg/apt.postgresql.org.sh -y
        sudo apt-get install -y postgresql-15
