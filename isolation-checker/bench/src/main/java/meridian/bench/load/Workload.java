package meridian.bench.load;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// The mix of operations that clients run. The YCSB mixes are the core workloads of Cooper et al.
/// ("Benchmarking Cloud Serving Systems with YCSB", SoCC 2010, table 2).
public enum Workload {
  PUT("writes one key (uniform)"),
  GET("reads one key (uniform), strictly"),
  TRANSFER("reads two keys (uniform) and writes both"),
  HOT("reads two of ten keys, and writes both"),
  HOT_KEY("reads and writes the same key"),
  TPCC("as many new orders as payments, as in TPC-C"),
  SCAN("reads 100 rows from a start key (uniform)"),
  YCSB_A("half reads, half updates (Zipfian)"),
  YCSB_B("19 reads per update (Zipfian)"),
  YCSB_C("reads (Zipfian)"),
  YCSB_D("19 reads, mostly of recent keys, per insert"),
  YCSB_E("19 scans of 1 to 100 rows per insert"),
  YCSB_F("half reads, half read-modify-writes (Zipfian)");

  private final String summary;

  Workload(String summary) {
    this.summary = summary;
  }

  /// Returns a short description.
  public String summary() {
    return summary;
  }

  /// Whether the workload moves balances between records, preserving their total.
  public boolean isTransfer() {
    return this == TRANSFER || this == HOT;
  }

  /// Whether the workload includes writes.
  public boolean writes() {
    return this != GET && this != SCAN && this != YCSB_C;
  }

  /// Returns the workload's name on the command line.
  public String title() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Returns the workload with this name.
  ///
  /// @throws IllegalArgumentException if the name is unknown; the message lists the valid names
  public static Workload titled(String title) {
    List<Workload> all = Arrays.asList(values());
    return all.stream()
        .filter(workload -> workload.title().equals(title))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "unknown workload '%s': expected one of %s"
                        .formatted(title, all.stream().map(Workload::title).toList())));
  }

  @Override
  public String toString() {
    return title();
  }
}
