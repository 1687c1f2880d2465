name: Toolchain
description: Puts JDK 25 and Maven 3.10 on the PATH. Needs an older Maven, which downloads the new one.

runs:
  using: composite
  steps:
    # This JDK becomes the runtime of a release archive, so it must not be tied to one Linux distribution.
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: '25'
    - shell: bash
      env:
        VERSION: 3.10.3
      run: |
        cd "$RUNNER_TEMP"
        mvn -B -ntp -q org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy \
          -Dartifact="org.apache.maven:apache-maven:$VERSION:tar.gz:bin" -DoutputDirectory=.
        tar -xzf "apache-maven-$VERSION-bin.tar.gz"
        echo "$PWD/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
