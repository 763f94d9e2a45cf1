package meridian.model;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Internal: the layout of the keys that serve etcd's API, and the relation between its revisions
/// and timestamps.
public final class EtcdSpace {
  /// The prefix of all these keys. No UTF-8 text and no tuple begins with its first byte.
  public static final Key ROOT = key("");

  /// The prefix of the keys that etcd's clients see. Their values are [EtcdValue]s.
  public static final Key KEYS = key("k/");

  /// The prefix of the rows that store leases and list their keys.
  public static final Key LEASES = key("lease/");

  /// The prefix of the rows that assign [Lane]s to connections (rule K22).
  public static final Key LANES = key("lane/");

  /// The prefix of the expiring rows that list the gateways.
  public static final Key MEMBERS = key("member/");

  /// The row whose *version* is the mark (rule K23). Its value is empty.
  public static final Key MARK = key("mark");

  /// The row that holds the oldest readable revision, as a [Value#number].
  public static final Key COMPACTION = key("compaction");

  /// The row that names the [ClusterEpoch] in which revisions are issued (rule K26).
  public static final Key EPOCH = key("epoch");

  /// The row that exists while an import or restore fills the space. No connection serves a request
  /// meanwhile. Each round reads it, so it lies beside the mark.
  public static final Key CLOSED = key("mark/closed");

  /// The refusal while [#CLOSED] exists.
  public static final String IS_CLOSED =
      "an import or restore of etcd's keys is unfinished: wait for it, or run it again";

  /// The refusal of a cluster whose upgrade is unfinished.
  public static final String NEEDS_UPGRADE =
      "etcd's API needs the newest cluster version: run `meridian admin upgrade finish`";

  /// The timestamp of revision 0, which is the start of 2023. Revisions stay below 2^53, and so fit
  /// a `double`, until 2057. They exceed all that a real etcd can have reached.
  private static final long ORIGIN = Timestamp.ofMillis(1_672_531_200_000L).packed();

  private static final long REVISION_MAX = (Long.MAX_VALUE - ORIGIN) / Lane.SPACING;

  private EtcdSpace() {}

  /// Returns the stored form of a client's key.
  public static Key stored(byte[] key) {
    return Key.wrap(
        ByteBuffer.allocate(KEYS.size() + key.length).put(KEYS.unsafeBytes()).put(key).array());
  }

  /// Returns the client's key within a stored one.
  public static byte[] visible(Key stored) {
    return Arrays.copyOfRange(stored.unsafeBytes(), KEYS.size(), stored.size());
  }

  /// Returns the latest revision at or before a timestamp, or 0 if there is none.
  public static long revision(Timestamp ts) {
    return Math.max(0, ts.packed() - ORIGIN) / Lane.SPACING;
  }

  /// Returns the timestamp of a revision. One that no timestamp represents is clamped.
  public static Timestamp timestamp(long revision) {
    return new Timestamp(ORIGIN + Math.clamp(revision, 0, REVISION_MAX) * Lane.SPACING);
  }

  private static Key key(String name) {
    return Key.wrap(("\377etcd/" + name).getBytes(StandardCharsets.ISO_8859_1));
  }
}
