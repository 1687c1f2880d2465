name: Long tests

on:
  schedule:
    - cron: '17 1 * * 6'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-latest
    outputs:
      classes: ${{ steps.list.outputs.classes }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: |
          classes=$(.ci/long --list | cut -d/ -f2 | jq -Rnc '[inputs] | unique')
          echo "classes=$classes" >>"$GITHUB_OUTPUT"

  # A job may take six hours at most, so each class has its own.
  test:
    needs: list
    strategy:
      fail-fast: false
      max-parallel: 8
      matrix:
        class: ${{ fromJSON(needs.list.outputs.classes) }}
    runs-on: ubuntu-latest
    # As in ci.yml. The volume keeps the lab's Kubernetes off the container's overlay file system.
    container:
      image: debian:12
      options: --init --privileged
      volumes:
        - /tmp
    env:
      CLASS: ${{ matrix.class }}
      DEBIAN_FRONTEND: noninteractive
      LANG: C.UTF-8
    steps:
      - run: apt-get update -q && apt-get install -q -y git maven
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - if: contains(matrix.class, 'Kubernetes')
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/long "$CLASS"
        # Leaves time to keep the logs.
        timeout-minutes: 340
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: ${{ matrix.class }}
          path: |
            target/long
            */target/random-*
