package meridian.conformance;

import java.nio.file.Path;
import java.util.Locale;
import meridian.tidy.Sources;

/// How a user of each language installs the package, and builds and runs a program.
enum Language {
  PYTHON("py", "python3 -m zipfile -e ./*.whl .", "python3 -u %s/main.py"),
  GO(
      "go",
      """
      tar -xzf ./*.tar.gz
      go mod init application
      go mod edit -require meridian.dev/meridian@v0.0.0 -replace meridian.dev/meridian=./meridian-go
      go build -o bin/ ./driver ./example
      """,
      "bin/%s"),
  TYPESCRIPT(
      "mts",
      """
      echo {} > package.json
      npm install --offline --no-audit --no-fund ./*.tgz
      "$NODE_PATH/.bin/tsc" --strict --skipLibCheck --module nodenext --lib es2022 \
      --typeRoots "$NODE_PATH/@types" --types node driver/main.mts example/main.mts
      """,
      "node %s/main.mjs");

  final String extension;
  final String installScript;
  final String runCommand;

  Language(String extension, String installScript, String runCommand) {
    this.extension = extension;
    this.installScript = installScript;
    this.runCommand = runCommand;
  }

  Path sources() {
    return Sources.root().resolve("txn-client/" + this);
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
