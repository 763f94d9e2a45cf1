package meridian.harness.jdbc;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import meridian.checker.Outcome;

/// Writes the transactions that prove an anomaly as SQL, grouped by session.
final class SqlProof {
  private static final String LEGEND =
      """

      [n] is the order in which the statements were sent, with autocommit off. Times are in
      microseconds. The key list/00000007 is row 7 of the list table. Transaction T123 writes
      the values 1231 to 1234. Transactions that are not shown are in statements.jsonl.
      The initial rows stand in for their writes. Where that would contradict a result, the write is
      shown, without the rest of its transaction. To replay, open one connection for each session,
      and send the statements in the order [n]; those whose times overlap may need another order.
      """;

  private final Finding finding;
  private final Schema schema;
  private final List<SqlTranscript> involved;
  private final Map<Workload, ProofSetup> setups = new EnumMap<>(Workload.class);

  private SqlProof(Finding finding, List<SqlTranscript> transcripts, Schema schema) {
    this.finding = finding;
    this.schema = schema;
    involved = new ArrayList<>(transcripts);
    involved.removeIf(each -> !finding.transactions().contains(each.txn()));
    for (Workload workload : Workload.values()) {
      setups.put(workload, new ProofSetup(involved, schema, workload));
    }
  }

  static void write(List<Finding> findings, IsolationLevelRun.Recorded run) throws IOException {
    if (findings.isEmpty()) {
      return;
    }
    var wanted = new TreeSet<String>();
    findings.forEach(finding -> wanted.addAll(finding.transactions()));
    var transcripts = new ArrayList<SqlTranscript>();
    read(
        run,
        transcript -> {
          if (wanted.contains(transcript.txn())) {
            transcripts.add(transcript);
          }
        });
    List<SqlProof> proofs =
        findings.stream().map(finding -> new SqlProof(finding, transcripts, run.schema())).toList();
    read(run, transcript -> proofs.forEach(proof -> proof.addNeededWrites(transcript)));
    for (SqlProof proof : proofs) {
      Files.writeString(
          run.folder().resolve(proof.finding.fileName()),
          proof.text(run.routes().getFirst().product()));
    }
  }

  private static void read(IsolationLevelRun.Recorded run, Consumer<SqlTranscript> action)
      throws IOException {
    try (var lines =
        HistoryJournal.JSON
            .readerFor(SqlTranscript.class)
            .<SqlTranscript>readValues(run.folder().resolve(HistoryJournal.STATEMENTS).toFile())) {
      while (lines.hasNextValue()) {
        action.accept(lines.nextValue());
      }
    }
  }

  /// Omits the other transaction's reads, since they would need further writers in turn.
  private void addNeededWrites(SqlTranscript other) {
    if (finding.transactions().contains(other.txn())) {
      return;
    }
    var steps = new ArrayList<SqlTranscript.Step>();
    for (var step : other.steps()) {
      if (setups.values().stream().anyMatch(setup -> setup.adopt(step))
          || (step.sql().equals("COMMIT") && !steps.isEmpty())) {
        steps.add(step);
      }
    }
    if (!steps.isEmpty()) {
      involved.add(
          new SqlTranscript(other.txn(), other.session(), other.level(), other.outcome(), steps));
    }
  }

  private String text(DatabaseProduct product) {
    var sql = new StringBuilder();
    String.join(
            "\n",
            finding.name(),
            product.title() + ", through " + product.driver(),
            "",
            finding.explanation().stripTrailing(),
            LEGEND)
        .lines()
        .forEach(line -> sql.append(("-- " + line).strip()).append('\n'));
    List<SqlTranscript.Step> order =
        involved.stream()
            .flatMap(each -> each.steps().stream())
            .sorted(Comparator.comparingLong(SqlTranscript.Step::sentMicros))
            .toList();
    for (var setup : setups.entrySet()) {
      Workload workload = setup.getKey();
      if (order.stream().anyMatch(step -> step.sql().contains(schema.table(workload)))) {
        sql.append('\n').append(schema.definition(workload)).append(";\n");
        setup.getValue().initialRows().forEach(insert -> sql.append(insert).append(";\n"));
      }
    }
    involved.stream()
        .sorted(Comparator.comparingLong(each -> each.steps().getFirst().sentMicros()))
        .collect(
            Collectors.groupingBy(SqlTranscript::session, LinkedHashMap::new, Collectors.toList()))
        .forEach(
            (session, transcripts) -> {
              sql.append(
                  "\n-- Session %s, at %s\n".formatted(session, transcripts.getFirst().level()));
              sql.append(product.settingLevel(transcripts.getFirst().level())).append(";\n");
              transcripts.forEach(transcript -> append(transcript, order, sql));
            });
    return sql.toString();
  }

  private static void append(
      SqlTranscript transcript, List<SqlTranscript.Step> order, StringBuilder sql) {
    sql.append(
        "BEGIN; -- %s, %s\n"
            .formatted(transcript.txn(), transcript.outcome().name().toLowerCase(Locale.ROOT)));
    for (var step : transcript.steps()) {
      sql.append(
          "%s; -- [%s] %s to %s: %s\n"
              .formatted(
                  step.sql(),
                  order.indexOf(step) + 1,
                  step.sentMicros(),
                  step.answeredMicros(),
                  step.result()));
    }
    if (transcript.outcome() == Outcome.ABORTED) {
      sql.append("ROLLBACK;\n");
    }
  }
}
