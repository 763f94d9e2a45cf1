package meridian.model;

/// The identifier of a message's sender or receiver. A server uses its number in the cluster file
/// (1 to 65,535). A standalone coordinator or a client uses the incarnation number that it chose at
/// startup (65,536 and above).
public record NodeId(long number) implements Comparable<NodeId> {
  /// The largest server number. Larger numbers are incarnation numbers.
  public static final long SERVER_MAX = 65_535;

  /// The identifier that denotes no node.
  public static final NodeId NONE = new NodeId(0);

  /// The identifier of the client inside each node that reads and writes only the directory's keys.
  /// No stream may claim this identifier.
  public static final NodeId DIRECTORY_CLIENT = new NodeId(SERVER_MAX + 1);

  /// The identifier of the client inside each server that ends expired leases. No stream may claim
  /// it.
  public static final NodeId REAPER_CLIENT = new NodeId(SERVER_MAX + 2);

  /// Returns whether this identifies a server, which hosts replicas and is listed in the cluster
  /// file.
  public boolean isServer() {
    return number >= 1 && number <= SERVER_MAX;
  }

  /// Returns whether `other` is a node identifier with the same number. This method is explicit
  /// because it runs for every message, and the generated one is slow until the JVM has optimized
  /// its caller.
  @Override
  public boolean equals(Object other) {
    return other instanceof NodeId id && number == id.number;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(number);
  }

  @Override
  public int compareTo(NodeId other) {
    return Long.compareUnsigned(number, other.number);
  }

  @Override
  public String toString() {
    return isServer() ? "n" + number : "c" + Long.toUnsignedString(number, 36);
  }
}
