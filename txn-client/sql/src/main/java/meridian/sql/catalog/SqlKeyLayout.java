package meridian.sql.catalog;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.SqlSpace;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;

/// The key layout of the SQL layer. Each key starts with `sql` and a number: a table's number, 0
/// for definitions, -1 for sequence counters, -2 for the notes of tools, or -3 for advisory locks
/// and notifications.
public final class SqlKeyLayout {
  private static final byte[] ROOT = SqlSpace.ROOT.unsafeBytes();

  /// The key of the catalog version and of the highest assigned definition number.
  static final Key VERSION = Key.wrap(of(0).nullValue().toBytes());

  /// The key of the catalog version for which the [CatalogIndex] is complete. The index lies beyond
  /// [#definitions], where earlier releases do not look, but within the prefix of their grants.
  static final Key INDEXED_VERSION = Key.wrap(of(0).beyond().nullValue().toBytes());

  /// The keys that are [reserved][#isReserved].
  public static final KeyRange NUMBERED =
      new KeyRange(
          Key.wrap(table(Long.MIN_VALUE)), KeyRange.prefix(Key.wrap(table(Long.MAX_VALUE))).end());

  private SqlKeyLayout() {}

  /// Returns the prefix of all SQL keys.
  public static Key root() {
    return Key.of(ROOT);
  }

  /// Whether a key is reserved for SQL: its prefix `sql` is followed by an encoded number. A key
  /// such as `sqlite` is not reserved.
  public static boolean isReserved(Key key) {
    return NUMBERED.contains(key);
  }

  /// Returns the range of the keys that are reserved for SQL.
  public static KeyRange reserved() {
    return NUMBERED;
  }

  /// Returns the prefix of a table's stamp, rows and index entries.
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

  /// Returns the key of a table's stamp, the version of its definition. It sorts just before the
  /// rows.
  public static Key stamp(long table) {
    return Key.wrap(of(table).nullValue().toBytes());
  }

  /// Returns the prefix of a table's lock marks, which sort between its stamp and its rows. It is
  /// index number 0 with the type code of number 1, because a federation grants rights by that
  /// code.
  public static Key lockMarks(long table) {
    byte[] prefix = of(table).integer(1).toBytes();
    prefix[prefix.length - 1] = 0;
    return Key.wrap(prefix);
  }

  /// Returns the key that counts the values allocated from a sequence.
  public static Key counter(long sequence) {
    return Key.wrap(of(-1).integer(sequence).toBytes());
  }

  /// Returns the key of a note: private state that a tool stores outside the tables.
  public static Key note(String name) {
    return Key.wrap(of(-2).text(name).toBytes());
  }

  public static Key statistics(long table) {
    return note(table + " statistics");
  }

  /// Returns the key that stores the resume position of an index build.
  public static Key fillPosition(long table, int index) {
    return note(table + " index " + index);
  }

  /// Returns the key that stores the resume position of a conversion into the column at `place`.
  public static Key conversionPosition(long table, int place) {
    return note(table + " column " + place);
  }

  /// Returns the key that records a replaced table's old and new numbers until its grants have been
  /// transferred. The key is outside the prefix [#notesOf], because users with privileges on the
  /// table may write under that prefix.
  public static Key successor(long table) {
    return note("successor " + table);
  }

  public static KeyRange successors() {
    return KeyRange.of(note("successor "), note("successor!"));
  }

  /// Returns the prefix of a table's notes, whose names begin with the table's number and a space.
  public static Key notesOf(long table) {
    byte[] whole = note(table + " ").unsafeBytes();
    return Key.wrap(Arrays.copyOf(whole, whole.length - 1)); // drop the string terminator
  }

  /// Returns the prefix of advisory locks and notifications.
  public static Key coordination() {
    return Key.wrap(table(-3));
  }

  /// Returns the key of the advisory lock that one number or two identify.
  public static Key advisoryLock(List<Long> numbers) {
    TupleWriter out = of(-3).integer(numbers.size());
    numbers.forEach(out::integer);
    return Key.wrap(out.toBytes());
  }

  public static KeyRange notifications() {
    return under(of(-3).integer(0).toBytes());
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

  /// Returns the key that lists a definition under a term of the [CatalogIndex].
  static Key listing(String term, long number) {
    return Key.wrap(of(0).beyond().text(term).integer(number).toBytes());
  }

  static KeyRange listings(String term) {
    return under(of(0).beyond().text(term).toBytes());
  }

  /// The number of the definition that a key of the [CatalogIndex] lists.
  static long listed(Key listing) {
    byte[] bytes = listing.unsafeBytes();
    int from = of(0).beyond().toBytes().length;
    var in = new TupleReader(Arrays.copyOfRange(bytes, from, bytes.length));
    in.text();
    return in.integer();
  }

  /// Returns the prefix of a table's rows, or of the entries of one of its indexes.
  public static Key index(long table, int index) {
    return Key.wrap(of(table).integer(index).toBytes());
  }

  /// Widens a range of a table's rows, or of an index's entries, to all of them. Returns any other
  /// range of a table unchanged.
  public static KeyRange wholeIndex(KeyRange range) {
    byte[] bytes = range.start().unsafeBytes();
    var in = new TupleReader(Arrays.copyOfRange(bytes, ROOT.length, bytes.length));
    try {
      KeyRange whole = under(of(in.integer()).integer(in.integer()).toBytes());
      return whole.covers(range) ? whole : range;
    } catch (IllegalArgumentException noIndex) {
      return range;
    }
  }

  public static KeyRange definitions() {
    return under(of(0).toBytes());
  }

  /// Returns the range of all keys that extend a prefix with further tuple elements.
  public static KeyRange under(byte[] prefix) {
    return KeyRange.of(Key.of(prefix), Key.wrap(new TupleWriter().raw(prefix).beyond().toBytes()));
  }

  private static TupleWriter of(long number) {
    return new TupleWriter().raw(ROOT).integer(number);
  }
}
