name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
    inputs:
      job:
        description: The job of .ci/run
        default: full

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.job == 'full' && 360 || 90 }}
    container:
      image: debian:12
      # The tests make namespaces for networks and mounts, and leave orphans that an init process must reap.
      options: --privileged --init
    steps:
      # Without Git the next step would fetch an archive, and a test installs the package from the repository.
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # The checkout belongs to the runner's user, and the tests run as root.
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      # Debian's compilers and runtimes are too old.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          environment-name: ci
          create-args: -c conda-forge nodejs=26 python=3.15 pip openjdk=25 maven=3.10 gcc=16 gxx=16
      - run: micromamba run --name ci .ci/run $JOB
        env:
          JOB: ${{ inputs.job }}
