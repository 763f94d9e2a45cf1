package meridian.cli.ledger;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import meridian.audit.AuditException;
import meridian.audit.AuditFiles;
import meridian.audit.ClusterLedger;
import meridian.audit.Export;
import meridian.audit.Prover;
import meridian.chain.Heads;
import meridian.chain.Proof;
import meridian.client.Database;
import meridian.client.Tokens;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.program.Program;
import meridian.program.Syntax;
import meridian.shell.KeyText;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `meridian ledger prove`.
@Command(
    name = "prove",
    description =
        "Writes a proof of a transaction's outcome, or of a key's current value or absence.",
    footer = {
      "  meridian ledger prove --key balance/alice --at localhost:7101 --out a.proof",
      "  meridian ledger prove --txn ID --from audit --head may.head --out t.proof"
    })
final class LedgerProve extends LedgerSubcommand {
  private static final class Subject {
    @Option(
        names = "--txn",
        paramLabel = "ID",
        description =
            "A transaction id, as shown by `ledger history` and `shell -o json`, or an outcome token.")
    Optional<String> txn = Optional.empty();

    @Option(
        names = "--key",
        paramLabel = "KEY",
        description = "Text, a tuple, or 0x and hexadecimal digits. Requires --at.")
    String key = "";
  }

  private static final class Source {
    @ArgGroup(exclusive = false)
    ClusterOptions cluster = new ClusterOptions();

    @Option(
        names = "--from",
        paramLabel = "DIR",
        description = "An export to read instead of a cluster.")
    Optional<Path> export = Optional.empty();
  }

  @ArgGroup(multiplicity = "1")
  private Subject subject = new Subject();

  @ArgGroup(multiplicity = "1")
  private Source source = new Source();

  @Option(
      names = "--head",
      paramLabel = "HEAD",
      description = "The head file that the recipient trusts. The proof is tied to it.")
  private Optional<Path> headFile = Optional.empty();

  @Option(
      names = "--out",
      required = true,
      paramLabel = "FILE",
      description = "Where to write the proof.")
  private Path out = Path.of("");

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description = "How long to wait for the servers' signatures (default: 30).")
  private int waitSeconds = 30;

  @Override
  void run() throws IOException {
    Heads recipient = TrustOptions.read(headFile);
    Proof proof =
        subject.txn.isPresent()
            ? proveOutcome(subject.txn.get(), recipient)
            : proveValue(KeyText.parse(subject.key), recipient);
    byte[] bytes = proof.encode();
    AuditFiles.write(out, bytes);
    show(Fields.of(proof).put("bytes", bytes.length));
  }

  private Proof proveOutcome(String id, Heads recipient) throws IOException {
    TxnId txn = id.contains("@") ? Tokens.parse(id).txn() : TxnId.parse(id);
    return findOutcome(txn, recipient)
        .orElseThrow(
            () ->
                new AuditException(
                    ExitCode.USAGE,
                    "no block records transaction "
                        + txn
                        + ". This does not prove an abort: it may be read-only, too recent, or pruned"));
  }

  private Optional<Proof> findOutcome(TxnId txn, Heads recipient) throws IOException {
    if (source.export.isPresent()) {
      return new Prover(new Export(source.export.get()).chains(), recipient, this::reportProgress)
          .outcome(txn);
    }
    try (ClusterLedger ledger = source.cluster.ledger(waitSeconds, this::warn)) {
      return new Prover(ledger.chains(), recipient, this::reportProgress)
          .promptCommit(txn)
          .or(
              () ->
                  new Prover(ledger.currentChains(), recipient, this::reportProgress).outcome(txn));
    }
  }

  /// The ledger records what programs read (rule T2).
  private Proof proveValue(Key key, Heads recipient) {
    if (source.export.isPresent()) {
      throw new IllegalArgumentException(
          "--key reads the current value, so it requires --at; for an export, use `ledger history`");
    }
    try (ClusterLedger ledger = source.cluster.ledger(waitSeconds, this::warn)) {
      // A read before a chain's start would not be recorded.
      ledger.await(_ -> true, Timestamp.ZERO);
      try (Database database = source.cluster.database()) {
        var read = database.execute(Program.of(Syntax.let("value", Syntax.get(key))));
        Timestamp ts = read.commitTimestamp().orElseThrow();
        return new Prover(
                ledger.await(read.shards()::contains, ts), recipient, this::reportProgress)
            .read(key, ts)
            .orElseThrow(
                () ->
                    new AuditException(
                        ExitCode.UNAVAILABLE,
                        "no signed block records the read of " + key + ": try again"));
      }
    }
  }
}
