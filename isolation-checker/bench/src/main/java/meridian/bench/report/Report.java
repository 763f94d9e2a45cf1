package meridian.bench.report;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import meridian.bench.AccessOptions;
import meridian.bench.ClusterVariant;
import meridian.bench.DataOptions;
import meridian.bench.load.Tally;
import meridian.bench.load.Workload;
import meridian.config.ElectorateOption;
import meridian.shard.Tuning;
import meridian.terminal.CsvFields;
import meridian.terminal.OutputFormat;
import meridian.terminal.TableLayout;
import org.HdrHistogram.Histogram;
import tools.jackson.databind.ObjectMapper;

/// The results of a benchmark, printable as a table, JSON or CSV.
///
/// @param title a one-line description of the workloads and the cluster
/// @param ratios comparisons with other stores or the first cluster; empty if there is nothing to
///   compare
public record Report(String title, List<RunResult> runs, List<Ratio> ratios) {

  private static final Map<String, String> DEFAULTS =
      Map.of(
          "electorate",
          ElectorateOption.DEFAULT,
          "delays",
          "off",
          "secure",
          "off",
          "spread",
          "off",
          "ledger",
          "off",
          "leaderless",
          "off",
          "isolation",
          AccessOptions.DEFAULT.isolation().label(),
          "reads",
          AccessOptions.DEFAULT.reads().title(),
          "mode",
          AccessOptions.DEFAULT.mode().title());
  private static final double NANOS_PER_MILLI = 1e6;
  private static final double NANOS_PER_SECOND = 1e9;
  private static final String CORRECTED =
      "latencies in ms, corrected for coordinated omission (raw: as measured): a latency above a client's"
          + " mean request interval also counts for the requests that it delayed";
  private static final String FROM_SCHEDULE =
      "with a rate: latencies in ms, from the intended start of each request";
  private static final String LEGEND =
      "costs per committed transaction: messages, bytes and log records of all nodes, syncs of one node,"
          + " CPU microseconds of all servers and of the clients\n"
          + "compilerCpu: the JIT compilers' part of that; frames received by nodes; context switches (waits: voluntary),"
          + " bytes written to disk and bytes allocated, of servers and clients\n"
          + "leaders: shards led by each server; versionGc, outcomeGc: the fraction of the time in which old versions"
          + " and outcomes became due for collection\n"
          + "wideRoundTrips: latency of a single client with equidistant regions, in round trips;"
          + " fast: the fraction of votes proven on the fast path\n"
          + "leastMillis: mean lower bound on latency from network distance; ofBound: throughput as a fraction"
          + " of the maximum for these clients at that latency";

  public Report {
    runs = List.copyOf(runs);
    ratios = List.copyOf(ratios);
  }

  public void print(OutputFormat format, PrintWriter out) {
    switch (format) {
      case TABLE -> table(out);
      case JSON -> out.println(json());
      case CSV -> csv(out);
    }
    out.flush();
  }

  private void table(PrintWriter out) {
    out.println(title);
    List<Map<String, Object>> all = runs.stream().map(Report::fields).toList();
    List<String> names =
        all.getFirst().keySet().stream().filter(name -> hasNonDefaultValue(name, all)).toList();
    List<List<String>> rows = new ArrayList<>();
    rows.add(names);
    all.forEach(
        fields ->
            rows.add(names.stream().map(name -> cell(fields.getOrDefault(name, ""))).toList()));
    TableLayout.print(rows, out);
    runs.stream()
        .map(run -> run.plan().rate().isPresent() ? FROM_SCHEDULE : CORRECTED)
        .distinct()
        .forEach(out::println);
    out.println(LEGEND);
    notes().forEach(note -> out.println("note: " + note));
    if (!ratios.isEmpty()) {
      out.println("medians of the rounds:");
      ratios.forEach(ratio -> out.println(line(ratio)));
    }
  }

  /// Reasons why the figures may differ from those of a long-running cluster.
  private List<String> notes() {
    List<String> notes = new ArrayList<>();
    long young = runs.stream().filter(run -> run.conditions().lacksCollection()).count();
    if (young > 0) {
      notes.add(
          "collection of versions and outcomes was not running steadily in %d of the measurements: see --retention"
              .formatted(young));
    }
    long flushMillis = Tuning.DEFAULT.flushMicros() / 1_000;
    if (runs.stream()
        .map(RunResult::plan)
        .anyMatch(plan -> plan.workload().writes() && plan.millis() % flushMillis != 0)) {
      notes.add(
          "--seconds is not a multiple of the flush period, %d s".formatted(flushMillis / 1_000));
    }
    runs.stream()
        .filter(RunResult::missedRate)
        .map(RunResult::store)
        .distinct()
        .forEach(
            store -> notes.add(store + " did not sustain --rate: lower it, or raise --clients"));
    return notes;
  }

  /// Whether a column has any value that is known and differs from the default.
  private static boolean hasNonDefaultValue(String name, List<Map<String, Object>> all) {
    return !all.stream()
        .map(fields -> fields.getOrDefault(name, ""))
        .allMatch(value -> value.equals("") || value.equals(DEFAULTS.get(name)));
  }

  /// Describes a configuration by its workload, clients and non-default options.
  private static String what(Ratio.Kind kind) {
    StringBuilder what = new StringBuilder(kind.workload().title());
    kind.access()
        .filter(access -> !access.equals(AccessOptions.DEFAULT.in(access.mode())))
        .map(access -> access.isolation().label() + " " + access.reads().title())
        .ifPresent(more -> what.append(' ').append(more));
    kind.mode()
        .filter(mode -> mode != AccessOptions.DEFAULT.mode())
        .ifPresent(mode -> what.append(" as ").append(mode.title()));
    if (kind.workload() == Workload.TPCC) {
      what.append(", ").append(kind.warehouses());
      what.append(kind.warehouses() == 1 ? " warehouse" : " warehouses");
    }
    what.append(", ").append(kind.clients()).append(" clients");
    kind.rate().ifPresent(rate -> what.append(" at ").append(rate).append(" per second"));
    kind.phase().ifPresent(phase -> what.append(", ").append(phase.title()));
    kind.variant()
        .filter(variant -> !variant.equals(ClusterVariant.DEFAULT))
        .ifPresent(variant -> what.append(where(variant)));
    return what.toString();
  }

  static String where(ClusterVariant variant) {
    return ", electorate %s, delays %s%s%s%s%s"
        .formatted(
            variant.electorate(),
            onOrOff(variant.delays()),
            variant.secure() ? ", secured by TLS" + (variant.users() ? " and users" : "") : "",
            variant.ledger() ? ", with the ledger" : "",
            variant.leaderless() ? ", leaderless" : "",
            variant.shape().describe());
  }

  private static String onOrOff(boolean is) {
    return is ? "on" : "off";
  }

  private static String line(Ratio ratio) {
    String servers =
        ratio.serverCpu().isPresent()
            ? ", %.2f times the server CPU time".formatted(ratio.serverCpu().getAsDouble())
            : "";
    String records =
        ratio.logRecords().isPresent()
            ? " and %+.1f log records per transaction".formatted(ratio.logRecords().getAsDouble())
            : "";
    String latency =
        ratio.latency() >= 1
            ? "1/%.1f of".formatted(ratio.latency())
            : "%.1f times".formatted(1 / ratio.latency());
    return "%s: %.2f times the throughput at %s the median latency, %.2f times the p99%s%s, against %s"
        .formatted(
            what(ratio.kind()),
            ratio.throughput(),
            latency,
            ratio.p99(),
            servers,
            records,
            other(ratio));
  }

  private static String other(Ratio ratio) {
    Optional<ClusterVariant> elsewhere =
        ratio
            .other()
            .variant()
            .filter(variant -> !ratio.kind().variant().equals(Optional.of(variant)));
    Optional<String> otherwise =
        ratio
            .other()
            .mode()
            .filter(mode -> !ratio.kind().mode().equals(Optional.of(mode)))
            .map(mode -> ", " + mode.title());
    return ratio.other().store() + otherwise.orElse("") + elsewhere.map(Report::where).orElse("");
  }

  private static Map<String, Object> fields(Ratio ratio) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("kind", what(ratio.kind()));
    fields.put("than", other(ratio));
    fields.put("workload", ratio.kind().workload().title());
    fields.put("clients", ratio.kind().clients());
    fields.put("warehouses", warehouses(ratio.kind().workload(), ratio.kind().warehouses()));
    fields.put("throughput", rounded(ratio.throughput()));
    fields.put("latency", rounded(ratio.latency()));
    fields.put("p99", rounded(ratio.p99()));
    fields.put("serverCpu", known(ratio.serverCpu()));
    fields.put("logRecordsMore", known(ratio.logRecords()));
    return fields;
  }

  private void csv(PrintWriter out) {
    out.println(CsvFields.line(fields(runs.getFirst()).keySet()));
    for (RunResult run : runs) {
      out.println(
          CsvFields.line(
              fields(run).values().stream()
                  .map(value -> value.equals("") ? "" : cell(value))
                  .toList()));
    }
  }

  private String json() {
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("title", title);
    document.put("notes", notes());
    document.put("runs", runs.stream().map(Report::knownFields).toList());
    document.put("ratios", ratios.stream().map(Report::fields).map(Report::withoutBlanks).toList());
    return new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(document);
  }

  /// Returns the output columns of a run that have a value.
  public static Map<String, Object> knownFields(RunResult run) {
    return withoutBlanks(fields(run));
  }

  private static Map<String, Object> withoutBlanks(Map<String, Object> fields) {
    Map<String, Object> rest = new LinkedHashMap<>(fields);
    rest.values().removeIf(value -> value.equals(""));
    return rest;
  }

  /// Returns the output columns of a run, with empty strings for unknown values.
  private static Map<String, Object> fields(RunResult run) {
    Tally tally = run.tally();
    Histogram corrected = run.correctedLatencies();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("store", run.store());
    fields.put("round", run.round());
    fields.put("workload", run.plan().workload().title());
    fields.put("mode", run.access().map(access -> access.mode().title()).orElse(""));
    fields.put("electorate", run.variant().map(ClusterVariant::electorate).orElse(""));
    fields.put("delays", run.variant().map(variant -> onOrOff(variant.delays())).orElse(""));
    fields.put(
        "secure",
        run.variant()
            .map(variant -> variant.users() ? "users" : onOrOff(variant.secure()))
            .orElse(""));
    fields.put("ledger", run.variant().map(variant -> onOrOff(variant.ledger())).orElse(""));
    fields.put(
        "leaderless", run.variant().map(variant -> onOrOff(variant.leaderless())).orElse(""));
    fields.put("isolation", run.access().map(access -> access.isolation().label()).orElse(""));
    fields.put("reads", run.access().map(access -> access.reads().title()).orElse(""));
    fields.put("clients", tally.clients());
    fields.put("warehouses", warehouses(run.plan().workload(), run.plan().warehouses().count()));
    fields.put("seconds", rounded(tally.nanos() / NANOS_PER_SECOND));
    fields.put("perSecond", rounded(tally.perSecond()));
    fields.put("p50", millis(corrected.getValueAtPercentile(50)));
    fields.put("p90", millis(corrected.getValueAtPercentile(90)));
    fields.put("p99", millis(corrected.getValueAtPercentile(99)));
    fields.put("p99.9", millis(corrected.getValueAtPercentile(99.9)));
    fields.put("max", millis(corrected.getMaxValue()));
    fields.put("rawP50", millis(tally.latencies().getValueAtPercentile(50)));
    fields.put("rawP99", millis(tally.latencies().getValueAtPercentile(99)));
    fields.put("committed", tally.committed());
    fields.put("aborted", tally.aborted());
    fields.put("unknown", tally.unknown());
    fields.put("retries", tally.retries());
    putCosts(fields, run, EnumSet.range(Cost.MESSAGES, Cost.LOG_RECORDS));
    fields.put("wideRoundTrips", known(run.wideRoundTrips()));
    putCosts(fields, run, EnumSet.of(Cost.FAST));
    fields.put("leastMillis", known(run.leastMillis()));
    fields.put("ofBound", known(run.ofBound()));
    putCosts(fields, run, EnumSet.range(Cost.SERVER_MICROS, Cost.ALLOCATED_BYTES));
    fields.put("leaders", run.conditions().leaders());
    fields.put("versionGc", known(run.conditions().versionGc()));
    fields.put("outcomeGc", known(run.conditions().outcomeGc()));
    Optional<DataOptions> shape = run.variant().map(ClusterVariant::shape);
    fields.put("spread", shape.map(its -> onOrOff(its.spread())).orElse(""));
    fields.put(
        "retention",
        shape.flatMap(DataOptions::retention).<Object>map(Duration::toSeconds).orElse(""));
    fields.put(
        "keys",
        shape
            .map(DataOptions::keys)
            .filter(OptionalLong::isPresent)
            .<Object>map(OptionalLong::getAsLong)
            .orElse(""));
    fields.put("rate", run.plan().rate().isPresent() ? run.plan().rate().getAsInt() : "");
    putCosts(fields, run, EnumSet.of(Cost.DEVICE_BYTES));
    fields.put("phase", run.conditions().phase().map(Phase::title).orElse(""));
    return fields;
  }

  private static void putCosts(Map<String, Object> fields, RunResult run, Set<Cost> costs) {
    costs.forEach(cost -> fields.put(cost.column(), known(run.costs().get(cost))));
  }

  private static Object warehouses(Workload workload, int count) {
    return workload == Workload.TPCC ? count : "";
  }

  private static Object known(OptionalDouble value) {
    return value.isPresent() ? rounded(value.getAsDouble()) : "";
  }

  private static double millis(long nanos) {
    return rounded(nanos / NANOS_PER_MILLI);
  }

  /// Rounds to three decimal places, or to a whole number from 1,000 upwards.
  private static double rounded(double value) {
    double unit = value >= 1_000 ? 1 : 1_000;
    return Math.round(value * unit) / unit;
  }

  private static String cell(Object value) {
    return switch (value) {
      case Double number when number >= 1_000 -> String.valueOf(number.longValue());
      case Double number -> String.valueOf(number);
      case String text when text.isEmpty() -> "-";
      default -> value.toString();
    };
  }
}
