package meridian.server.telemetry;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import meridian.runtime.Meter;

/// Every metric that a node serves. The reference page is generated from this catalog.
public final class MetricCatalog {
  private static final List<Metric> SAMPLED = new ArrayList<>();

  public static final Metric HEALTHY =
      add("meridian_healthy", Metric.Type.GAUGE, "", "1 if `/healthz` returns 200");
  public static final Metric COMMIT_DURATION =
      add(
          "meridian_commit_duration_seconds",
          Metric.Type.HISTOGRAM,
          "kind,outcome",
          "Commit latency at the coordinator");
  public static final Metric READ_DURATION =
      add(
          "meridian_read_duration_seconds",
          Metric.Type.HISTOGRAM,
          "kind,outcome",
          "Read latency at the coordinator");
  public static final Metric SYNC_DURATION =
      add(
          "meridian_log_sync_duration_seconds",
          Metric.Type.HISTOGRAM,
          "",
          "Duration of durable log commits");
  public static final Metric FLUSH_DURATION =
      add(
          "meridian_flush_duration_seconds",
          Metric.Type.HISTOGRAM,
          "",
          "Duration of state flushes");
  public static final Metric ABORTS =
      add("meridian_aborts_total", Metric.Type.COUNTER, "reason", "Aborted attempts");
  public static final Metric UNKNOWN_OUTCOMES =
      add(
          "meridian_unknown_outcomes_total",
          Metric.Type.COUNTER,
          "",
          "Commits answered with an unknown outcome");
  public static final Metric SLOW =
      add(
          "meridian_slow_transactions_total",
          Metric.Type.COUNTER,
          "",
          "Requests slower than `slow-transaction`");
  public static final Metric LOCK_WAITS =
      add(
          "meridian_lock_waits_total",
          Metric.Type.COUNTER,
          "",
          "Reads of this node's clients that waited for a locked key");
  public static final Metric LOCK_WAIT_TIME =
      add("meridian_lock_wait_seconds_total", Metric.Type.COUNTER, "", "Total time of those waits");
  public static final Metric LOCK_WAITERS =
      add(
          "meridian_lock_waiters",
          Metric.Type.GAUGE,
          "",
          "Transactions that wait for a locked key now; waits below 0.3 s may be missing");
  public static final Metric SHED =
      add(
          "meridian_requests_shed_total",
          Metric.Type.COUNTER,
          "",
          "Commits and programs that were refused because of overload");
  public static final Metric ELECTIONS =
      add(
          "meridian_elections_total",
          Metric.Type.COUNTER,
          "",
          "Elections won, including leader transfers");
  public static final Metric LEADER =
      add("meridian_shard_leader", Metric.Type.GAUGE, "shard", "1 if this replica leads");
  public static final Metric REPLICA_LAG =
      add(
          "meridian_replica_lag_entries",
          Metric.Type.GAUGE,
          "shard",
          "Chosen log entries not yet applied");
  public static final Metric CLOSED_LAG =
      add(
          "meridian_closed_timestamp_lag_seconds",
          Metric.Type.GAUGE,
          "shard",
          "Age of the closed timestamp");
  public static final Metric SHARD_SIZE =
      add(
          "meridian_shard_size_bytes",
          Metric.Type.GAUGE,
          "shard",
          "Approximate size, including old versions");
  public static final Metric SHARD_REQUESTS =
      add(
          "meridian_shard_requests_total",
          Metric.Type.COUNTER,
          "shard,kind",
          "Reads at this replica, and votes as leader");
  public static final Metric FEED_LAG =
      add(
          "meridian_feed_lag_seconds",
          Metric.Type.GAUGE,
          "feed",
          "Age of the feed's confirmed position (servers only)");
  public static final Metric FEED_KEEP =
      add(
          "meridian_feed_keep_seconds",
          Metric.Type.GAUGE,
          "feed",
          "The lag at which the feed expires");
  public static final Metric PROTECTED_HISTORY =
      add(
          "meridian_protected_history_seconds",
          Metric.Type.GAUGE,
          "shard",
          "How far feeds hold back MVCC garbage collection");
  public static final Metric RANGE_TOMBSTONES =
      add(
          "meridian_range_tombstones",
          Metric.Type.GAUGE,
          "shard",
          "Range deletions that are not yet completely swept");
  public static final Metric EXPIRED_KEYS =
      add(
          "meridian_expired_keys_total",
          Metric.Type.COUNTER,
          "shard",
          "Deletions of expired keys since this replica became the leader");
  public static final Metric LEADERLESS =
      add(
          "meridian_shard_leaderless",
          Metric.Type.GAUGE,
          "shard",
          "1 while the shard commits without its leader");
  public static final Metric LEADERLESS_OFF =
      add(
          "meridian_leaderless_off_shards",
          Metric.Type.GAUGE,
          "reason",
          "Shards led by this node that are leader-based despite a leaderless policy");
  public static final Metric LEADERLESS_PROPOSALS =
      add(
          "meridian_leaderless_proposals_total",
          Metric.Type.COUNTER,
          "outcome",
          "Leaderless proposals: accepted by a majority, or refused and left to the leader");
  public static final Metric TASKS_FAILING =
      add(
          "meridian_tasks_failing",
          Metric.Type.GAUGE,
          "",
          "Background tasks whose runs have all failed for a minute or more");
  public static final Metric LOG_LINES_DROPPED =
      add(
          "meridian_log_lines_dropped_total",
          Metric.Type.COUNTER,
          "",
          "Log lines dropped because standard error was not read");
  public static final Metric LEASES =
      add("meridian_leases", Metric.Type.GAUGE, "", "Leases in the shards that this server leads");
  public static final Metric WATCHES =
      add(
          "meridian_watches",
          Metric.Type.GAUGE,
          "",
          "Watches waiting for changes at this coordinator");
  public static final Metric GATEWAY_RUNNING =
      add(
          "meridian_gateway_running",
          Metric.Type.GAUGE,
          "",
          "1 if the node's gateway is listening (if it has one)");
  public static final Metric GATEWAY_RESTARTS =
      add(
          "meridian_gateway_restarts_total",
          Metric.Type.COUNTER,
          "",
          "Restarts of the node's gateway");
  public static final Metric PEER_CONNECTED =
      add(
          "meridian_peer_connected",
          Metric.Type.GAUGE,
          "peer",
          "1 if a stream to the server is open");
  public static final Metric ROUND_TRIP =
      add(
          "meridian_peer_round_trip_seconds",
          Metric.Type.GAUGE,
          "peer,from_region,to_region",
          "Latest round trip");
  public static final Metric CLOCK_OFFSET =
      add(
          "meridian_peer_clock_offset_seconds",
          Metric.Type.GAUGE,
          "peer",
          "How far the peer's clock is ahead");
  public static final Metric QUEUE =
      add(
          "meridian_queue_length",
          Metric.Type.GAUGE,
          "queue",
          "Pending items: `inbox`, `requests`, `log` or `flush`");
  public static final Metric CACHE_LOOKUPS =
      add(
          "meridian_cache_lookups_total",
          Metric.Type.COUNTER,
          "result",
          "Row cache lookups: `hit` or `miss`");
  public static final Metric CACHE_SIZE =
      add("meridian_cache_size_bytes", Metric.Type.GAUGE, "", "Size of the row cache");
  public static final Metric TABLE_BYTES =
      add("meridian_table_size_bytes", Metric.Type.GAUGE, "", "Size of the state's files");
  public static final Metric TABLE_WRITES =
      add(
          "meridian_table_written_bytes_total",
          Metric.Type.COUNTER,
          "",
          "Written by flushes and merges");
  public static final Metric TABLE_RUNS =
      add("meridian_table_runs", Metric.Type.GAUGE, "", "Most runs in a shard; flushes wait at 30");
  public static final Metric DAMAGED_RANGES =
      add("meridian_damaged_ranges", Metric.Type.GAUGE, "", "Ranges that await repair");
  public static final Metric SCRUBBED_BYTES =
      add(
          "meridian_scrubbed_bytes_total",
          Metric.Type.COUNTER,
          "",
          "Stored bytes verified by the scrub");
  public static final Metric SCRUB_PASSES =
      add("meridian_scrub_passes_total", Metric.Type.COUNTER, "", "Completed scrubs");
  public static final Metric GC_PAUSES =
      add("meridian_gc_pauses_total", Metric.Type.COUNTER, "gc", "Garbage collection pauses");
  public static final Metric GC_PAUSE_TIME =
      add(
          "meridian_gc_pause_seconds_total",
          Metric.Type.COUNTER,
          "gc",
          "Time spent in those pauses");
  public static final Metric LOG_DAMAGES =
      add(
          "meridian_log_damages_found_total",
          Metric.Type.COUNTER,
          "",
          "Damaged log records found at startup");
  public static final Metric DAMAGED_VERSIONS =
      add("meridian_damaged_versions_met_total", Metric.Type.COUNTER, "", "Reads that met damage");
  public static final Metric REPAIRS =
      add("meridian_repairs_stored_total", Metric.Type.COUNTER, "", "Chunks repaired from peers");
  public static final Metric DISK_FREE =
      add("meridian_disk_free_bytes", Metric.Type.GAUGE, "", "Free disk space (servers only)");
  public static final Metric DISK_FULL =
      add("meridian_disk_full", Metric.Type.GAUGE, "", "1 if free space is too low (servers only)");
  public static final Metric CERTIFICATE_EXPIRY =
      add(
          "meridian_certificate_expires_timestamp_seconds",
          Metric.Type.GAUGE,
          "of",
          "Earliest expiry: `own` or `authority` (TLS only)");
  public static final Metric RESIDENT_MEMORY =
      add("process_resident_memory_bytes", Metric.Type.GAUGE, "", "Resident memory (Linux only)");
  public static final Metric OPEN_FILES =
      add("process_open_fds", Metric.Type.GAUGE, "", "Open file descriptors");
  public static final Metric MAX_FILES =
      add("process_max_fds", Metric.Type.GAUGE, "", "File descriptor limit");
  public static final Metric THREADS =
      add("jvm_threads_current", Metric.Type.GAUGE, "", "Platform threads");
  public static final Metric HEAP_USED =
      add("jvm_memory_used_bytes", Metric.Type.GAUGE, "area", "Heap in use");
  public static final Metric HEAP_ALLOCATED =
      add(
          "jvm_memory_allocated_bytes_total",
          Metric.Type.COUNTER,
          "",
          "Bytes allocated on the heap");
  public static final Metric HEAP_MAX =
      add("jvm_memory_max_bytes", Metric.Type.GAUGE, "area", "Heap limit");
  public static final Metric HEAP_LIVE =
      add(
          "jvm_memory_pool_collection_used_bytes",
          Metric.Type.GAUGE,
          "pool",
          "Heap in use after the last collection");
  public static final Metric BUFFERS =
      add("jvm_buffer_pool_used_bytes", Metric.Type.GAUGE, "pool", "Direct and mapped buffers");

  public static final Metric BACKUP_RESTORABLE =
      add(
          "meridian_backup_restorable_timestamp_seconds",
          Metric.Type.GAUGE,
          "",
          "Newest time that a continuous backup of all keys can restore");
  public static final Metric BACKUP_FAILING =
      add(
          "meridian_backup_task_failing",
          Metric.Type.GAUGE,
          "feed",
          "1 while a backup service fails to take, verify or prune backups");
  public static final Metric GATEWAY_READY =
      add("meridian_gateway_ready", Metric.Type.GAUGE, "", "On a gateway: 1 if `/readyz` succeeds");
  public static final Metric GATEWAY_SESSIONS =
      add(
          "meridian_gateway_sessions",
          Metric.Type.GAUGE,
          "state",
          "On a gateway: PostgreSQL sessions");
  public static final Metric GATEWAY_LONGEST =
      add(
          "meridian_gateway_longest_statement_seconds",
          Metric.Type.GAUGE,
          "",
          "On a gateway: age of the oldest running statement");
  public static final Metric GATEWAY_STATEMENTS =
      add(
          "meridian_gateway_statement_seconds",
          Metric.Type.HISTOGRAM,
          "",
          "On a gateway: duration of SQL statements");
  public static final Metric GATEWAY_ERRORS =
      add(
          "meridian_gateway_statement_errors_total",
          Metric.Type.COUNTER,
          "sqlstate",
          "On a gateway: failed SQL statements");
  public static final Metric GATEWAY_CALLS =
      add(
          "meridian_gateway_call_seconds",
          Metric.Type.HISTOGRAM,
          "call,outcome",
          "On a gateway: duration of key-value and etcd calls");
  public static final Metric GATEWAY_WAITING =
      add(
          "meridian_gateway_waiting_calls",
          Metric.Type.GAUGE,
          "",
          "On a gateway: open watches, observers and lock calls");
  public static final Metric GATEWAY_ETCD_STREAMS =
      add(
          "meridian_gateway_etcd_streams",
          Metric.Type.GAUGE,
          "",
          "On a gateway: open streams and waiting calls of etcd's API");
  public static final Metric FEDERATION_HEIGHT =
      add(
          "meridian_federation_height",
          Metric.Type.GAUGE,
          "shard",
          "Height of the last applied block");
  public static final Metric FEDERATION_ARCHIVE_BACKLOG =
      add(
          "meridian_federation_archive_backlog",
          Metric.Type.GAUGE,
          "",
          "Applied blocks that the archive has yet to store or fetch");
  public static final Metric FEDERATION_OUTBOX_BACKLOG =
      add(
          "meridian_federation_outbox_backlog",
          Metric.Type.GAUGE,
          "peer",
          "Messages that a peer federation has not acknowledged");
  public static final Metric FEDERATION_WRONG_SHARES =
      add(
          "meridian_federation_wrong_shares_total",
          Metric.Type.COUNTER,
          "peer",
          "Wrong shares of archived segments");
  public static final Metric FEDERATION_VIEW =
      add(
          "meridian_federation_view",
          Metric.Type.GAUGE,
          "shard",
          "View number within the current configuration");
  public static final Metric FEDERATION_EVIDENCE =
      add("meridian_federation_evidence", Metric.Type.GAUGE, "", "Stored proofs of equivocation");
  public static final Metric FEDERATION_SLOW_LOCK =
      add(
          "meridian_federation_slow_lock_seconds",
          Metric.Type.GAUGE,
          "member",
          "Age of the member's oldest lock, if over a second");
  public static final Metric FEDERATION_RESTRICTED =
      add(
          "meridian_federation_restricted_shards",
          Metric.Type.GAUGE,
          "member",
          "Shards that restrict the member for obstructing others");
  public static final Metric FEDERATION_ADDED =
      add(
          "meridian_federation_added_bytes",
          Metric.Type.GAUGE,
          "member",
          "The most that the member has added to one shard today");
  public static final Metric FEDERATION_QUOTA =
      add(
          "meridian_federation_quota_used_ratio",
          Metric.Type.GAUGE,
          "member",
          "The most that the member has used of a shard's daily quota");
  public static final Metric FEDERATION_REJECTED =
      add(
          "meridian_federation_rejected_total",
          Metric.Type.COUNTER,
          "",
          "Malformed or forbidden messages from peers");

  private MetricCatalog() {}

  public static List<Metric> all() {
    return Stream.concat(Stream.of(Meter.values()).map(MetricCatalog::of), SAMPLED.stream())
        .toList();
  }

  private static Metric add(String name, Metric.Type type, String labels, String description) {
    Metric metric =
        new Metric(
            name, type, labels.isEmpty() ? List.of() : List.of(labels.split(",")), description);
    SAMPLED.add(metric);
    return metric;
  }

  public static Metric of(Meter meter) {
    String name = "meridian_" + meter.name().toLowerCase(Locale.ROOT) + "_total";
    return new Metric(name, Metric.Type.COUNTER, List.of(), describe(meter));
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
