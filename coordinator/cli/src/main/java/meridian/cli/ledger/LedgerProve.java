package meridian.cli.ledger;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.Tokens;
import meridian.exit.ExitCode;
import meridian.federation.audit.CertifiedHeads;
import meridian.federation.audit.ChainSource;
import meridian.federation.audit.ClaimProof;
import meridian.federation.audit.ClaimProver;
import meridian.ledger.audit.AuditException;
import meridian.ledger.audit.AuditFiles;
import meridian.ledger.audit.ClusterLedger;
import meridian.ledger.audit.Completeness;
import meridian.ledger.audit.Export;
import meridian.ledger.audit.ExportVerifier;
import meridian.ledger.audit.FederatedLedger;
import meridian.ledger.audit.Prover;
import meridian.ledger.audit.RowProof;
import meridian.ledger.format.Heads;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.Proof;
import meridian.model.Key;
import meridian.model.KeyText;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.program.Program;
import meridian.program.Step;
import meridian.program.Syntax;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.StoredTable;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.recorded.RecordedRows;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `meridian ledger prove`: writes a proof of a transaction's outcome, a key's value or a note.
@Command(
    name = "prove",
    description =
        "Writes a proof of a transaction's outcome, of the current value or absence of a key or row, or of a note.",
    footer = {
      "  meridian ledger prove --key balance/alice --at localhost:7101 --out a.proof",
      "  meridian ledger prove --table account alice --at localhost:7101 --out r.proof",
      "  meridian ledger prove --txn ID --from audit --head may.head --out t.proof",
      "  meridian ledger prove --note contract.pdf --from audit --cluster first.yaml --out n.proof"
    })
final class LedgerProve extends LedgerSubcommand {
  @Mixin private FederationOption federation = new FederationOption();
  @Mixin private CompletenessOptions extent = new CompletenessOptions();

  @Parameters(
      paramLabel = "VALUE",
      arity = "0..*",
      description = "With --table, a value for each column of the primary key.")
  private List<String> primaryKey = new ArrayList<>();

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

    @Option(
        names = "--table",
        paramLabel = "NAME",
        description = "The SQL table of a row. Requires --at.")
    Optional<String> table = Optional.empty();

    boolean isRead() {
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
    if (subject.isRead() && source.export.isPresent()) {
      throw new IllegalArgumentException(
          (subject.table.isPresent() ? "--table" : "--key")
              + " reads the current value, so it requires --at; for an export, use `ledger history`");
    }
    if (subject.table.isPresent() == primaryKey.isEmpty()) {
      throw new IllegalArgumentException(
          "specify --table together with the values of a primary key");
    }
    if (source.export.isPresent()) {
      reportCompleteness(source.export.get());
    } else if (extent.isPresent()) {
      throw new IllegalArgumentException("--through and --retired require --from");
    }
    if (subject.table.isPresent()) {
      proveRow(subject.table.get());
    } else if (subject.isRead()) {
      ProvenRecord read = proveReads(List.of(KeyText.parse(subject.key))).getFirst();
      save(read.file().unsafeBytes(), read.fields());
    } else if (federation.isPresent()) {
      proveInFederation();
    } else {
      proveInCluster();
    }
  }

  /// A proof is valid by itself, even from a damaged export. But the absence of a commit means
  /// something only as far as the export is complete.
  private void reportCompleteness(Path export) throws IOException {
    try {
      Completeness shown =
          federation.isPresent()
              ? federation
                  .export(export)
                  .verify(
                      Optional.empty(),
                      (block, _) -> reportProgress(block.header().shard(), block.height()))
                  .completeness()
              : ExportVerifier.completenessOf(new Export(export), this::reportProgress);
      CompletenessOptions.report(extent.check(shown), this);
    } catch (InvalidChain invalid) {
      if (extent.isPresent()) {
        throw invalid;
      }
      warn("the export is not complete through any time: " + invalid.getMessage());
    }
  }

  private void proveRow(String name) throws IOException {
    List<ProvenRecord> reads = proveReads(keysOfRow(name));
    var proof = new RowProof(primaryKey, reads.getFirst().file(), reads.getLast().file());
    save(
        proof.encode(),
        LedgerOutputFields.of(proof, reads.getFirst().record(), reads.getLast().record()));
  }

  /// Returns the keys of the table's definition and of the row.
  private List<Key> keysOfRow(String name) {
    try (Database database = source.cluster.database()) {
      Catalog catalog = database.read(ReadOptions.STRICT, Catalog::read);
      TableDefinition table =
          catalog
              .table(StoredTable.storedName(name))
              .orElseThrow(() -> new IllegalArgumentException("there is no table " + name));
      return List.of(StoredTable.keyOf(table), RecordedRows.keyOf(table, primaryKey));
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
            proveRecorded(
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
                          + ": it has changed, was not noted, or is too recent or pruned"));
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
    Proof proof = proveOutcome(subject.txn.orElseThrow(), recipient);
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

  private static Program reading(List<Key> keys) {
    return Program.of(
        IntStream.range(0, keys.size())
            .mapToObj(i -> Syntax.let("value" + i, Syntax.get(keys.get(i))))
            .toArray(Step[]::new));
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

  /// Proves the values of keys by running a program that reads them. The ledger records the values
  /// that programs read, so that record serves as the proof, and servers need not maintain a Merkle
  /// tree over all keys (rule T2).
  private List<ProvenRecord> proveReads(List<Key> keys) throws IOException {
    return federation.isPresent()
        ? proveFederatedReads(keys, federation.heads(headFile))
        : proveClusterReads(keys, TrustOptions.read(headFile));
  }

  private List<ProvenRecord> proveFederatedReads(
      List<Key> keys, Optional<CertifiedHeads> recipient) {
    try (FederatedLedger ledger = source.cluster.federatedLedger(wait, federation.trusted());
        Database database = source.cluster.database()) {
      Timestamp ts = database.execute(reading(keys)).commitTimestamp().orElseThrow();
      ClaimProver prover = prover(ledger.currentChains(), recipient);
      return keys.stream()
          .map(key -> ProvenRecord.of(prover.read(key, ts).orElseThrow(() -> notRecorded(key))))
          .toList();
    }
  }

  private List<ProvenRecord> proveClusterReads(List<Key> keys, Heads recipient) {
    try (ClusterLedger ledger = source.cluster.ledger(wait, this::warn)) {
      // Wait until every shard's chain has started; an earlier read would not be recorded.
      ledger.await(_ -> true, Timestamp.ZERO);
      try (Database database = source.cluster.database()) {
        var read = database.execute(reading(keys));
        Timestamp ts = read.commitTimestamp().orElseThrow();
        var prover =
            new Prover(ledger.await(read.shards()::contains, ts), recipient, this::reportProgress);
        return keys.stream()
            .map(key -> ProvenRecord.of(prover.read(key, ts).orElseThrow(() -> notRecorded(key))))
            .toList();
      }
    }
  }
}
