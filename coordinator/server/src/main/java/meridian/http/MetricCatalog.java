package meridian.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import meridian.runtime.Meter;

/// Every metric that a node serves. The reference page is generated from this catalog.
final class MetricCatalog {
  private static final List<Metric> SAMPLED = new ArrayList<>();

  static final Metric LOG_DAMAGES =
      add(
          "meridian_log_damages_found_total",
          Metric.Type.COUNTER,
          "",
          "Damaged log records found at startup");
  static final Metric DAMAGED_VERSIONS =
      add("meridian_damaged_versions_met_total", Metric.Type.COUNTER, "", "Damaged versions found");
  static final Metric REPAIRS =
      add("meridian_repairs_stored_total", Metric.Type.COUNTER, "", "Versions repaired from peers");
  static final Metric DISK_FREE =
      add("meridian_disk_free_bytes", Metric.Type.GAUGE, "", "Free disk space (servers only)");
  static final Metric DISK_FULL =
      add("meridian_disk_full", Metric.Type.GAUGE, "", "1 if free space is too low (servers only)");
  static final Metric CERTIFICATE_EXPIRY =
      add(
          "meridian_certificate_expires_timestamp_seconds",
          Metric.Type.GAUGE,
          "of",
          "Earliest expiry: `own` or `authority` (TLS only)");
  static final Metric RESIDENT_MEMORY =
      add("process_resident_memory_bytes", Metric.Type.GAUGE, "", "Resident memory (Linux only)");
  static final Metric OPEN_FILES =
      add("process_open_fds", Metric.Type.GAUGE, "", "Open file descriptors");
  static final Metric MAX_FILES =
      add("process_max_fds", Metric.Type.GAUGE, "", "File descriptor limit");
  static final Metric THREADS =
      add("jvm_threads_current", Metric.Type.GAUGE, "", "Platform threads");
  static final Metric HEAP_USED =
      add("jvm_memory_used_bytes", Metric.Type.GAUGE, "area", "Heap in use");
  static final Metric HEAP_MAX =
      add("jvm_memory_max_bytes", Metric.Type.GAUGE, "area", "Heap limit");
  static final Metric HEAP_LIVE =
      add(
          "jvm_memory_pool_collection_used_bytes",
          Metric.Type.GAUGE,
          "pool",
          "Heap in use after the last collection");
  static final Metric BUFFERS =
      add("jvm_buffer_pool_used_bytes", Metric.Type.GAUGE, "pool", "Direct and mapped buffers");

  private MetricCatalog() {}

  static List<Metric> all() {
    return Stream.concat(Stream.of(Meter.values()).map(MetricCatalog::of), SAMPLED.stream())
        .toList();
  }

  private static Metric add(String name, Metric.Type type, String label, String description) {
    Metric metric = new Metric(name, type, label, description);
    SAMPLED.add(metric);
    return metric;
  }

  private static Metric of(Meter meter) {
    String name = "meridian_" + meter.name().toLowerCase(Locale.ROOT) + "_total";
    return new Metric(name, Metric.Type.COUNTER, "", describe(meter));
  }

  private static String describe(Meter meter) {
    return switch (meter) {
      case TURNS -> "Iterations of the node's loop";
      case INPUTS -> "Inputs processed";
      case MESSAGES_TO_SELF -> "Messages to the node itself";
      case SYNCS -> "Durable log commits";
      case LOG_WRITES -> "Log writes";
      case LOG_RECORDS -> "Log entries and fast-path votes written";
      case LOG_BYTES -> "Approximate log bytes written";
      case SYNCS_WITHOUT_SPACE -> "Log commits retried for lack of space";
      case FLUSHES -> "State store flushes";
      case MESSAGES_SENT -> "Messages sent";
      case MESSAGES_RECEIVED -> "Messages received";
      case FRAMES_SENT -> "Frames sent";
      case FRAMES_RECEIVED -> "Frames received";
      case BYTES_SENT -> "Frame bytes sent";
      case BYTES_RECEIVED -> "Frame bytes received";
      case DROPPED_NO_ROUTE -> "Messages dropped: no stream";
      case DROPPED_QUEUE_FULL -> "Messages dropped: slow receiver";
      case DROPPED_TOO_LARGE -> "Messages dropped: too large";
      case DROPPED_PARTITIONED -> "Messages dropped: injected partition";
      case DROPPED_INBOX_FULL -> "Messages dropped: full inbox";
      case BAD_FRAMES -> "Unreadable frames";
      case STREAMS_REFUSED -> "Streams refused as incompatible";
      case CONNECTIONS_REFUSED -> "Connections refused by TLS or a traffic limit";
      case STREAMS_OPENED -> "Streams opened";
      case CLIENTS_GIVEN_UP -> "Clients disconnected for not reading";
      case COMMITS -> "Transactions committed by this coordinator";
      case COMMITS_FAST -> "Commits on the fast path";
      case PROGRAMS -> "Programs run";
      case PROGRAMS_WAITED -> "Programs that waited for others";
      case PROGRAMS_HANDED_ON -> "Programs forwarded for ordering";
      case PROGRAM_BATCHES -> "Transactions that carried programs";
      case PROGRAM_BATCHES_REFUSED -> "Program batches refused and retried";
    };
  }
}
