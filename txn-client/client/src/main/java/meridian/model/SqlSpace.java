package meridian.model;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Internal: constants shared by SQL clients and the servers' access checks.
public final class SqlSpace {
  /// The prefix of all keys that SQL stores.
  public static final Key ROOT = Key.utf8("sql");

  /// All keys that SQL stores: the prefix, followed by the type code of an integer. A key such as
  /// `sqlite` is not among them.
  public static final KeyRange KEYS = KeyRange.of(Key.utf8("sql\014"), Key.utf8("sql\035"));

  /// The prefixes that together cover exactly [#KEYS], in ascending order.
  public static final List<Key> PREFIXES =
      IntStream.range(014, 035).mapToObj(code -> Key.utf8("sql" + (char) code)).toList();

  /// The prefix of a pseudo user name, which marks an access-change request as one that moves a
  /// table's grants. No real user or role can have such a name, because it contains spaces.
  public static final String GRANT_MOVE = "grantees of table ";

  /// The second byte of the tuple elements -2, -4 and -5, which precede notes, the number of a
  /// created database and that of a tablespace.
  private static final byte NOTES = (byte) 0xfd;

  private static final byte DATABASE = (byte) 0xfb;
  private static final byte TABLESPACE = (byte) 0xfa;

  /// The type code of the integer 0. That of another differs by its length.
  private static final int ZERO = 0x14;

  private SqlSpace() {}

  /// Whether a key is the prefix of all keys of one database, other than the default one.
  public static boolean isDatabaseRoot(Key key) {
    return key.startsWith(ROOT)
        && key.size() > ROOT.size()
        && afterNumber(key.unsafeBytes(), ROOT.size(), DATABASE) == key.size();
  }

  /// Returns the keys that a range within one tablespace would have outside any. A right to those
  /// covers the range, so that a table's grants hold wherever it is placed.
  public static Optional<KeyRange> outsideTablespace(KeyRange range) {
    if (!range.start().startsWith(ROOT) || range.end().isEmpty()) {
      return Optional.empty();
    }
    byte[] start = range.start().unsafeBytes();
    byte[] end = range.end().get().unsafeBytes();
    int from = afterNumber(start, ROOT.size(), DATABASE);
    int to = afterNumber(start, from, TABLESPACE);
    boolean isOfTables =
        to > from && to < start.length && (isPositive(start[to]) || isMark(start, to, NOTES));
    return isOfTables && end.length > to && Arrays.equals(start, 0, to, end, 0, to)
        ? Optional.of(KeyRange.of(without(start, from, to), without(end, from, to)))
        : Optional.empty();
  }

  /// Returns the offset after a mark and a positive number, or `at` if they are not there.
  private static int afterNumber(byte[] key, int at, byte mark) {
    return isMark(key, at, mark) && at + 2 < key.length && isPositive(key[at + 2])
        ? at + 3 + key[at + 2] - ZERO
        : at;
  }

  private static boolean isMark(byte[] key, int at, byte mark) {
    return at + 1 < key.length && key[at] == ZERO - 1 && key[at + 1] == mark;
  }

  private static boolean isPositive(byte typeCode) {
    return typeCode > ZERO && typeCode <= ZERO + Long.BYTES;
  }

  private static Key without(byte[] key, int from, int to) {
    byte[] shorter = Arrays.copyOf(key, key.length - (to - from));
    System.arraycopy(key, to, shorter, from, key.length - to);
    return Key.wrap(shorter);
  }
}
