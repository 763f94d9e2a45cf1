package meridian.sql.catalog;

import java.util.Arrays;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.SqlSpace;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;

/// Where in the store everything of SQL lies: after `sql` a number, which is that of a table, 0 for
/// definitions, -1 for what sequences have come to, and -2 for what tools note.
public final class Keys {
  private static final byte[] ROOT = SqlSpace.ROOT.unsafeBytes();

  /// The version of the definitions, and the number last given to one.
  static final Key VERSION = Key.wrap(of(0).nothing().toBytes());

  private static final KeyRange NUMBERED =
      new KeyRange(
          Key.wrap(table(Long.MIN_VALUE)), KeyRange.prefix(Key.wrap(table(Long.MAX_VALUE))).end());

  private Keys() {}

  /// All keys of SQL begin with this.
  public static Key root() {
    return Key.of(ROOT);
  }

  /// Whether SQL may use a key: a number follows the root, unlike in `sqlite`.
  public static boolean isReserved(Key key) {
    return NUMBERED.contains(key);
  }

  /// All that is known of a table begins with this.
  public static byte[] table(long number) {
    return of(number).toBytes();
  }

  /// The number of the table that a key belongs to, if it belongs to one.
  public static Optional<Long> tableOf(Key key) {
    if (!key.startsWith(Key.wrap(ROOT))) {
      return Optional.empty();
    }
    byte[] bytes = key.unsafeBytes();
    try {
      long number = new TupleReader(Arrays.copyOfRange(bytes, ROOT.length, bytes.length)).integer();
      return Optional.of(number).filter(table -> table > 0);
    } catch (IllegalArgumentException somebodyElses) {
      return Optional.empty();
    }
  }

  /// The version of a table's definition, right before its rows.
  public static Key stamp(long table) {
    return Key.wrap(of(table).nothing().toBytes());
  }

  /// How many numbers a sequence has given out.
  public static Key counter(long sequence) {
    return Key.wrap(of(-1).integer(sequence).toBytes());
  }

  /// What a tool keeps beside the tables, for itself.
  public static Key note(String name) {
    return Key.wrap(of(-2).text(name).toBytes());
  }

  /// The key of the row at which the build of an index continues.
  public static Key fillPosition(long table, int index) {
    return note(table + " index " + index);
  }

  /// The key of the row at which the conversion into the column at a place continues.
  public static Key conversionPosition(long table, int place) {
    return note(table + " column " + place);
  }

  /// The numbers of a table and of its replacement, until its grants have moved. This is not among
  /// the notes of that table, which its grantees may write.
  public static Key successor(long table) {
    return note("successor " + table);
  }

  public static KeyRange successors() {
    return KeyRange.of(note("successor "), note("successor!"));
  }

  /// The notes about a table begin with this: their names begin with its number and a blank.
  public static Key notesOf(long table) {
    byte[] whole = note(table + " ").unsafeBytes();
    return Key.wrap(Arrays.copyOf(whole, whole.length - 1)); // without the end of the text
  }

  static Key definition(long number) {
    return Key.wrap(of(0).integer(number).toBytes());
  }

  /// The number of the definition under a key.
  static long number(Key definition) {
    byte[] bytes = definition.unsafeBytes();
    int from = of(0).toBytes().length;
    return new TupleReader(Arrays.copyOfRange(bytes, from, bytes.length)).integer();
  }

  static KeyRange definitions() {
    return under(of(0).toBytes());
  }

  /// All keys that go on from here with another element.
  public static KeyRange under(byte[] prefix) {
    return KeyRange.of(Key.of(prefix), Key.wrap(new TupleWriter().raw(prefix).beyond().toBytes()));
  }

  private static TupleWriter of(long number) {
    return new TupleWriter().raw(ROOT).integer(number);
  }
}
