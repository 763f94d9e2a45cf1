package meridian.cli.ledger;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.Tokens;
import meridian.exit.ExitCode;
import meridian.federation.audit.CertifiedHeads;
import meridian.federation.audit.ChainSource;
import meridian.federation.audit.ClaimProof;
import meridian.federation.audit.ClaimProver;
import meridian.ledger.audit.AuditException;
import meridian.ledger.audit.AuditFiles;
import meridian.ledger.audit.ClusterLedger;
import meridian.ledger.audit.Export;
import meridian.ledger.audit.FederatedLedger;
import meridian.ledger.audit.Prover;
import meridian.ledger.format.Heads;
import meridian.ledger.format.Proof;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.program.Program;
import meridian.program.Syntax;
import meridian.shell.KeyArgumentParser;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `meridian ledger prove`: writes a proof of a transaction's outcome, a key's value or a note.
@Command(
    name = "prove",
    description =
        "Writes a proof of a transaction's outcome, of a key's current value or absence, or of a note.",
    footer = {
      "  meridian ledger prove --key balance/alice --at localhost:7101 --out a.proof",
      "  meridian ledger prove --txn ID --from audit --head may.head --out t.proof",
      "  meridian ledger prove --note contract.pdf --from audit --cluster first.yaml --out n.proof"
    })
final class LedgerProve extends LedgerSubcommand {
  @Mixin private FederationOption federation = new FederationOption();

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

    @Option(
        names = "--note",
        paramLabel = "FILE",
        description = "A file that `ledger note` has recorded in a federation.")
    Optional<Path> note = Optional.empty();

    boolean isKey() {
      return txn.isEmpty() && note.isEmpty();
    }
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
      converter = DurationConverter.Seconds.class,
      description = "How long to wait for the servers' signatures (default: 30s).")
  private Duration wait = Duration.ofSeconds(30);

  @Option(
      names = "--member",
      paramLabel = "NAME",
      description =
          "In a federation, whose transaction it is (default: the member of the server at --at).")
  private Optional<String> member = Optional.empty();

  @Override
  void run() throws IOException {
    if (subject.isKey() && source.export.isPresent()) {
      throw new IllegalArgumentException(
          "--key reads the current value, so it requires --at; for an export, use `ledger history`");
    }
    if (federation.isPresent()) {
      proveInFederation();
    } else {
      proveInCluster();
    }
  }

  private void proveInFederation() throws IOException {
    Optional<CertifiedHeads> recipient = federation.heads(headFile);
    ClaimProof proof;
    if (source.export.isPresent()) {
      proof =
          proveRecorded(prover(federation.export(source.export.get()).chains(), recipient), member);
    } else {
      try (FederatedLedger ledger = source.cluster.federatedLedger(wait, federation.trusted())) {
        proof =
            subject.isKey()
                ? proveRead(ledger, recipient)
                : proveRecorded(
                    prover(ledger.currentChains(), recipient),
                    member.or(() -> Optional.of(ledger.member())));
      }
    }
    save(proof.encode(), FederatedOutputFields.of(proof));
  }

  private ClaimProver prover(ChainSource chains, Optional<CertifiedHeads> recipient) {
    return new ClaimProver(
        chains, recipient, header -> reportProgress(header.shard(), header.height()));
  }

  private ClaimProof proveRead(FederatedLedger ledger, Optional<CertifiedHeads> recipient) {
    Key key = KeyArgumentParser.parse(subject.key);
    try (Database database = source.cluster.database()) {
      Timestamp ts = database.execute(reading(key)).commitTimestamp().orElseThrow();
      return prover(ledger.currentChains(), recipient)
          .read(key, ts)
          .orElseThrow(() -> notRecorded(key));
    }
  }

  private ClaimProof proveRecorded(ClaimProver prover, Optional<String> owner) throws IOException {
    if (subject.note.isPresent()) {
      Path file = subject.note.get();
      return prover
          .note(AuditFiles.sha256(file))
          .orElseThrow(
              () ->
                  new AuditException(
                      ExitCode.USAGE,
                      "no block records "
                          + file
                          + ": it has changed, was not noted, or is too recent"));
    }
    TxnId txn = parseTxn(subject.txn.orElseThrow());
    String name =
        owner.orElseThrow(
            () ->
                new IllegalArgumentException(
                    "each member has its own transaction ids: specify --member"));
    return prover.outcome(txn, name).orElseThrow(() -> notRecorded(txn));
  }

  private void proveInCluster() throws IOException {
    Heads recipient = TrustOptions.read(headFile);
    Proof proof =
        subject.txn.isPresent()
            ? proveOutcome(subject.txn.get(), recipient)
            : proveValue(KeyArgumentParser.parse(subject.key), recipient);
    save(proof.encode(), LedgerOutputFields.of(proof));
  }

  private void save(byte[] bytes, JsonObject claim) throws IOException {
    AuditFiles.write(out, bytes);
    show(claim.put("bytes", bytes.length));
  }

  private Proof proveOutcome(String id, Heads recipient) throws IOException {
    TxnId txn = parseTxn(id);
    return findOutcome(txn, recipient).orElseThrow(() -> notRecorded(txn));
  }

  private static TxnId parseTxn(String id) {
    return id.contains("@") ? Tokens.parse(id).txn() : TxnId.parse(id);
  }

  private static AuditException notRecorded(TxnId txn) {
    return new AuditException(
        ExitCode.USAGE,
        "no block records transaction "
            + txn
            + ". This does not prove an abort: it may be read-only, too recent, or pruned");
  }

  private static AuditException notRecorded(Key key) {
    return new AuditException(
        ExitCode.UNAVAILABLE, "no signed block records the read of " + key + ": try again");
  }

  private static Program reading(Key key) {
    return Program.of(Syntax.let("value", Syntax.get(key)));
  }

  private Optional<Proof> findOutcome(TxnId txn, Heads recipient) throws IOException {
    if (source.export.isPresent()) {
      return new Prover(new Export(source.export.get()).chains(), recipient, this::reportProgress)
          .outcome(txn);
    }
    try (ClusterLedger ledger = source.cluster.ledger(wait, this::warn)) {
      return new Prover(ledger.chains(), recipient, this::reportProgress)
          .commitNearStart(txn)
          .or(
              () ->
                  new Prover(ledger.currentChains(), recipient, this::reportProgress).outcome(txn));
    }
  }

  /// Proves a key's value by running a program that reads the key. The ledger records the values
  /// that programs read, so that record serves as the proof, and servers need not maintain a Merkle
  /// tree over all keys (rule T2).
  private Proof proveValue(Key key, Heads recipient) {
    try (ClusterLedger ledger = source.cluster.ledger(wait, this::warn)) {
      // Wait until every shard's chain has started; an earlier read would not be recorded.
      ledger.await(_ -> true, Timestamp.ZERO);
      try (Database database = source.cluster.database()) {
        var read = database.execute(reading(key));
        Timestamp ts = read.commitTimestamp().orElseThrow();
        return new Prover(
                ledger.await(read.shards()::contains, ts), recipient, this::reportProgress)
            .read(key, ts)
            .orElseThrow(() -> notRecorded(key));
      }
    }
  }
}
