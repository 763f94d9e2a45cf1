package meridian.bench.report;

/// The kinds of cost of a committed transaction.
public enum Cost {
  /// Messages that nodes send to each other and to clients.
  MESSAGES("messages"),
  /// Bytes of sent messages, excluding gRPC and HTTP/2 framing.
  BYTES("bytes"),
  /// Log syncs to disk, averaged over the nodes.
  SYNCS_PER_NODE("syncsPerNode"),
  LOG_RECORDS("logRecords"),
  /// The fraction of commits on the fast path.
  FAST("fast"),
  SERVER_MICROS("serverCpu"),
  CLIENT_MICROS("clientCpu"),
  /// The JIT compilers' part of the CPU time of servers and clients.
  COMPILER_MICROS("compilerCpu"),
  /// Frames that nodes receive from each other and from clients.
  FRAMES("frames"),
  /// Voluntary context switches of servers and clients.
  WAITS("waits"),
  /// All context switches of servers and clients.
  SWITCHES("switches"),
  WRITTEN_BYTES("written"),
  ALLOCATED_BYTES("allocated"),
  /// Bytes that the machine's disks have received, which is comparable between stores.
  DEVICE_BYTES("device");

  private final String column;

  Cost(String column) {
    this.column = column;
  }

  String column() {
    return column;
  }
}
