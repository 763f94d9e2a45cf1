package meridian.ledger.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.cli.ledger.LedgerCommand;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.Heads;
import meridian.ledger.format.TestChain;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import picocli.CommandLine;

/// Exports test chains, and runs the ledger's commands and the independent verifier on them.
record AuditFixture(Path directory) {
  static final Path REFERENCE = Path.of("../../docs/reference").toAbsolutePath();

  Path export() {
    return directory.resolve("export");
  }

  Path head() {
    return directory.resolve("kept.head");
  }

  Heads copy(TestChain... chains) throws IOException {
    return new Exporter(new Export(export()), Set.of(), false, _ -> {})
        .run(() -> Stream.of(chains).<CertifiedChain>map(ChainInMemory::new).toList());
  }

  /// Exports the chains, and keeps their heads.
  void keep(TestChain... chains) throws IOException {
    Files.write(head(), copy(chains).encode());
  }

  static TxnId txn(long millis) {
    return new TxnId(Timestamp.ofMillis(millis), 7, millis, 0);
  }

  /// Appends a block that closes the time of its only transaction.
  static void commit(TestChain chain, long millis, String user, Key key, Optional<Value> value) {
    Timestamp ts = Timestamp.ofMillis(millis);
    chain.append(
        ts,
        new ChainRecord.Committed(txn(millis), ts),
        new ChainRecord.Author(txn(millis), ts, user),
        new ChainRecord.Written(key, ts, value));
  }

  String verify(int exitCode, String options) {
    return run(exitCode, "verify " + options, export(), "--since", head());
  }

  String history(int exitCode, String options) {
    return run(exitCode, "history " + options, "--from", export(), "--since", head());
  }

  static String run(int exitCode, String words, Object... more) {
    var output = new StringWriter();
    var writer = new PrintWriter(output);
    int actual =
        new CommandLine(new LedgerCommand())
            .setOut(writer)
            .setErr(writer)
            .execute(arguments(words, more).toArray(String[]::new));
    assertEquals(exitCode, actual, output::toString);
    return output.toString();
  }

  /// Runs the independent verifier, or skips the rest of the test if Node.js is missing.
  static String node(int exitCode, String words, Object... more) throws Exception {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(":", -1))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, "node"))),
        "node is not on the PATH");
    var command = Stream.of("node", REFERENCE.resolve("verify-ledger.mjs").toString());
    Process process =
        new ProcessBuilder(Stream.concat(command, arguments(words, more)).toList())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(exitCode, process.waitFor(), output);
    return output;
  }

  private static Stream<String> arguments(String words, Object... more) {
    return Stream.concat(Stream.of(words.split(" ", -1)), Stream.of(more).map(String::valueOf))
        .filter(word -> !word.isEmpty());
  }

  static void shows(String regex, String output) {
    assertTrue(Pattern.compile(regex).matcher(output).find(), output);
  }
}
