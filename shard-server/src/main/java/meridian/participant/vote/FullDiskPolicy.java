package meridian.participant.vote;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import meridian.model.AbortReason;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.SqlSpace;
import meridian.model.UserSpace;
import meridian.model.Value;
import meridian.model.Write;

/// Decides which writes may use the headroom of a full disk (rule F1): deletions, their
/// bookkeeping, and changes of the directory, through which operators withdraw access and add
/// servers.
///
/// A shard sees only its own part of a transaction, so it recognizes bookkeeping writes by their
/// keys. If the transaction also stores user data in another shard, that shard accepts or refuses
/// the data according to its own disk space.
public final class FullDiskPolicy {
  /// The maximum size of the bookkeeping writes in one part.
  static final int BOOKKEEPING_BYTES_MAX = 256 * 1024;

  // The key prefixes of SQL definitions, of sequence counters (which dropping a sequence sets), and
  // of notes (state that tools store outside the tables), in hexadecimal: the numbers 0, -1 and -2,
  // as `meridian.sql.catalog.SqlKeyLayout` encodes them.
  private static final String SQL_DEFINITIONS = "14";
  private static final String SQL_COUNTERS = "13fe";
  private static final String SQL_NOTES = "13fd";
  private static final List<Key> PREFIXES =
      List.of(UserSpace.RECEIPTS.root(), sql(SQL_DEFINITIONS), sql(SQL_COUNTERS), sql(SQL_NOTES));

  /// The number -4, which the number of a database follows.
  private static final Key CREATED_DATABASES = sql("13fb");

  /// A positive number in an SQL key begins with this code plus its length.
  private static final int ZERO_CODE = 0x14;

  private FullDiskPolicy() {}

  /// Whether a shard with full disks accepts these writes.
  public static boolean admits(ShardId shard, List<Write> writes) {
    if (shard.equals(ShardId.DIRECTORY)) {
      return true;
    }
    long bytes = 0;
    for (Write write : writes) {
      if (write instanceof Write.Put put && isBookkeeping(put)) {
        bytes += put.sizeBytes();
      } else if (Write.needRoom(List.of(write))) {
        return false;
      }
    }
    return bytes <= BOOKKEEPING_BYTES_MAX;
  }

  /// Returns why a shard refuses the writes that it does not admit.
  public static AbortReason reason(ShardId shard, List<NodeId> full) {
    String nodes = full.stream().map(NodeId::toString).collect(Collectors.joining(" and of "));
    return AbortReason.fullDisk(nodes, shard);
  }

  private static boolean isBookkeeping(Write.Put put) {
    Key key = withoutDatabase(put.key());
    return PREFIXES.stream().anyMatch(key::startsWith)
        || isTableStamp(key)
        || endsLease(put)
        || servesEtcd(key);
  }

  /// Reads, deletions and renewals of etcd's API overwrite these rows.
  private static boolean servesEtcd(Key key) {
    return key.startsWith(EtcdSpace.ROOT)
        && !key.startsWith(EtcdSpace.KEYS)
        && !key.startsWith(EtcdLeaseRows.ATTACHED)
        && !EtcdLeaseRows.STATES.contains(key);
  }

  /// Turns a key of a created SQL database into the corresponding key of the default one.
  private static Key withoutDatabase(Key key) {
    byte[] bytes = key.unsafeBytes();
    int start = CREATED_DATABASES.size();
    if (!key.startsWith(CREATED_DATABASES) || bytes.length == start) {
      return key;
    }
    int end = Math.clamp(start + 1L + bytes[start] - ZERO_CODE, start, bytes.length);
    return sql(HexFormat.of().formatHex(Arrays.copyOfRange(bytes, end, bytes.length)));
  }

  private static boolean endsLease(Write.Put put) {
    return put.key().startsWith(UserSpace.LEASES.root()) && put.value().equals(Value.number(0));
  }

  /// Returns whether a key stores the version of a table's definition, which changes when an index
  /// or a dependent table is dropped. Such a key is the table's number followed by a zero byte.
  private static boolean isTableStamp(Key key) {
    byte[] bytes = key.unsafeBytes();
    int start = SqlSpace.ROOT.size();
    int numberBytes = bytes.length - start - 2;
    return key.startsWith(SqlSpace.ROOT)
        && numberBytes >= 1
        && numberBytes <= Long.BYTES
        && bytes[start] == ZERO_CODE + numberBytes
        && bytes[bytes.length - 1] == 0;
  }

  private static Key sql(String hex) {
    Key tuple = Key.wrap(HexFormat.of().parseHex(hex));
    return Key.wrap(
        ByteBuffer.allocate(SqlSpace.ROOT.size() + tuple.size())
            .put(SqlSpace.ROOT.unsafeBytes())
            .put(tuple.unsafeBytes())
            .array());
  }
}
