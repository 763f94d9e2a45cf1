package meridian.sql.catalog;

import java.util.ArrayList;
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
/// and notifications. The keys of a created database repeat this layout after `sql`, -4 and its
/// number. Those in a tablespace have -5 and its number before the table's number or the -2; see
/// [TableKeys].
public final class SqlKeyLayout {
  private static final byte[] ROOT = SqlSpace.ROOT.unsafeBytes();

  private static final int CREATED_DATABASES = -4;
  private static final int TABLESPACES = -5;

  /// The [#version] of the default database.
  static final Key VERSION = version(DatabaseId.DEFAULT);

  private SqlKeyLayout() {}

  /// Returns the prefix of all SQL keys.
  public static Key root() {
    return Key.of(ROOT);
  }

  /// Returns the prefix of a database's keys. That of the default database covers all others.
  public static Key root(DatabaseId database) {
    return Key.wrap(start(database).toBytes());
  }

  /// Returns the keys of SQL under a database's [#root].
  public static KeyRange keysOf(DatabaseId database) {
    return database.isDefault() ? SqlSpace.KEYS : KeyRange.prefix(root(database));
  }

  /// Returns the prefixes that together cover exactly [#keysOf] a database.
  public static List<Key> prefixesOf(DatabaseId database) {
    return database.isDefault() ? SqlSpace.PREFIXES : List.of(root(database));
  }

  /// Returns a key that only users who may change definitions can write. It never has a value.
  public static Key truncationGuard(DatabaseId database) {
    return note(database, "truncation");
  }

  /// Returns the prefix of the list of [Databases]. It lies within [#catalog] of the default
  /// database, which the grants of every release let their users read.
  public static Key databases() {
    return Key.wrap(in(DatabaseId.DEFAULT, 0).beyond().integer(0).toBytes());
  }

  /// Returns the prefix of a database's definitions and of their [CatalogIndex].
  public static Key catalog(DatabaseId database) {
    return Key.wrap(in(database, 0).toBytes());
  }

  /// Returns the key of the catalog version and of the highest assigned definition number.
  public static Key version(DatabaseId database) {
    return Key.wrap(in(database, 0).nullValue().toBytes());
  }

  /// Returns the prefix of the keys of a database's [CatalogIndex].
  public static Key catalogIndex(DatabaseId database) {
    return Key.wrap(in(database, 0).beyond().toBytes());
  }

  /// Returns the key of the catalog version for which the [CatalogIndex] is complete. The index
  /// lies beyond [#definitions], so that a scan of those skips it, but within the prefix that
  /// grants on them cover.
  static Key indexedVersion(DatabaseId database) {
    return Key.wrap(in(database, 0).beyond().nullValue().toBytes());
  }

  /// Returns the keys of the tables with higher numbers, in the same database.
  static KeyRange tablesAfter(long number) {
    return KeyRange.of(
        Key.wrap(table(number + 1)), Key.wrap(in(DatabaseId.of(number), Long.MAX_VALUE).toBytes()));
  }

  /// Whether a key is reserved for SQL: its prefix `sql` is followed by an encoded number. A key
  /// such as `sqlite` is not reserved.
  public static boolean isReserved(Key key) {
    return SqlSpace.KEYS.contains(key);
  }

  /// Returns the prefix of a table's stamp, rows and index entries.
  public static byte[] table(long number) {
    return of(number).toBytes();
  }

  /// Returns the prefix of the keys in all tablespaces of a database.
  static Key tablespaces(DatabaseId database) {
    return Key.wrap(in(database, TABLESPACES).toBytes());
  }

  /// Returns the prefix of the keys in a tablespace other than `pg_default`.
  public static Key tablespace(long number) {
    return Key.wrap(in(DatabaseId.of(number), TABLESPACES).integer(local(number)).toBytes());
  }

  /// Extends a range of a table to the keys of all tables in the same tablespace. Those of
  /// `pg_default` include the definitions. Other ranges stay as they are.
  public static KeyRange wholeTablespace(KeyRange range) {
    if (tableOf(range.start()).isEmpty()) {
      return range;
    }
    Head head = Head.of(range.start());
    return head.tablespace() == Placement.DEFAULT_TABLESPACE
        ? KeyRange.of(
            catalog(head.database()), Key.wrap(in(head.database(), Long.MAX_VALUE).toBytes()))
        : KeyRange.prefix(tablespace(head.tablespace()));
  }

  /// Returns the place in a tablespace of a table's key or note, which may be in any other.
  public static Key in(long tablespace, Key key) {
    Head head = Head.of(key);
    if (head.tablespace() == tablespace) {
      return key;
    }
    Key root =
        tablespace == Placement.DEFAULT_TABLESPACE ? root(head.database()) : tablespace(tablespace);
    byte[] rest = Arrays.copyOfRange(key.unsafeBytes(), head.start(), key.size());
    return Key.wrap(new TupleWriter().raw(root.unsafeBytes()).raw(rest).toBytes());
  }

  /// Moves a range within one table to another tablespace.
  public static KeyRange in(long tablespace, KeyRange range) {
    return new KeyRange(in(tablespace, range.start()), range.end().map(end -> in(tablespace, end)));
  }

  /// Returns the tablespace of a table's key or note.
  public static long tablespaceOf(Key key) {
    return Head.of(key).tablespace();
  }

  /// Returns a key as it would be in `pg_default`, if it is of a table or a note, and otherwise
  /// unchanged.
  public static Key unplaced(Key key) {
    return SqlSpace.outsideTablespace(KeyRange.point(key)).map(KeyRange::start).orElse(key);
  }

  /// Returns the number of the index whose entry a key is, or [IndexDefinition#ROWS].
  public static int indexOf(Key entry) {
    return (int) new TupleReader(entry.unsafeBytes(), Head.of(entry).end()).integer();
  }

  /// The beginning of a key.
  ///
  /// @param number the number that follows the database and the tablespace. It is positive only for
  ///   the keys of a table
  /// @param start the offset of that number
  /// @param end the offset after it
  private record Head(DatabaseId database, long tablespace, long number, int start, int end) {
    /// @throws IllegalArgumentException if the key is not of SQL
    static Head of(Key key) {
      var in = new TupleReader(key.unsafeBytes(), ROOT.length);
      DatabaseId database = DatabaseId.DEFAULT;
      long tablespace = Placement.DEFAULT_TABLESPACE;
      int start = in.position();
      long number = in.integer();
      if (number == CREATED_DATABASES) {
        database = new DatabaseId(in.integer());
        start = in.position();
        number = in.integer();
      }
      if (number == TABLESPACES) {
        tablespace = database.base() + in.integer();
        start = in.position();
        number = in.integer();
      }
      return new Head(
          database,
          tablespace,
          number > 0 ? database.base() + number : number,
          start,
          in.position());
    }
  }

  /// The number of the table that a key belongs to, if it belongs to one.
  public static Optional<Long> tableOf(Key key) {
    if (!key.startsWith(Key.wrap(ROOT))) {
      return Optional.empty();
    }
    try {
      return Optional.of(Head.of(key).number()).filter(table -> table > 0);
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
    return Key.wrap(in(DatabaseId.of(sequence), -1).integer(local(sequence)).toBytes());
  }

  /// Returns the key of a note: private state that a tool stores outside the tables.
  public static Key note(DatabaseId database, String name) {
    return Key.wrap(in(database, -2).text(name).toBytes());
  }

  /// Returns the key of a note about a table.
  public static Key note(long table, String subject) {
    return note(DatabaseId.of(table), table + " " + subject);
  }

  public static Key statistics(long table) {
    return note(table, "statistics");
  }

  /// Returns the key that stores the resume position of an index build.
  public static Key fillPosition(long table, int index) {
    return note(table, "index " + index);
  }

  /// Returns the key that stores the resume position of a conversion into the column at `place`.
  public static Key conversionPosition(long table, int place) {
    return note(table, "column " + place);
  }

  /// Returns the key that stores the resume position of a copy into a tablespace.
  public static Key copyPosition(long table, long tablespace) {
    return note(table, "copy " + tablespace);
  }

  /// Whether a note of a table may contain values of its rows.
  static boolean hasValues(long table, Key note) {
    byte[] plain = unplaced(note).unsafeBytes();
    String name = new TupleReader(plain, in(DatabaseId.of(table), -2).toBytes().length).text();
    return name.matches("\\d+ (statistics|(index|column|copy) \\d+)");
  }

  /// Returns the key that records a replaced table's old and new numbers until its grants have been
  /// transferred. The key is outside the prefix [#notesOf], because users with privileges on the
  /// table may write under that prefix.
  public static Key successor(long table) {
    return note(DatabaseId.of(table), "successor " + table);
  }

  public static KeyRange successors(DatabaseId database) {
    return KeyRange.of(note(database, "successor "), note(database, "successor!"));
  }

  /// Returns the prefix of a table's notes, whose names begin with the table's number and a space.
  public static Key notesOf(long table) {
    byte[] whole = note(table, "").unsafeBytes();
    return Key.wrap(Arrays.copyOf(whole, whole.length - 1)); // drop the string terminator
  }

  /// Returns the prefixes that a grant on a table covers, starting with the prefix of its rows.
  public static List<Key> grantPrefixes(long table, List<Long> identitySequences) {
    var all = new ArrayList<>(List.of(Key.wrap(table(table)), notesOf(table)));
    identitySequences.forEach(sequence -> all.add(counter(sequence)));
    return all;
  }

  /// Returns the prefix of advisory locks and notifications.
  public static Key coordination(DatabaseId database) {
    return Key.wrap(in(database, -3).toBytes());
  }

  /// Returns the key of the advisory lock that one number or two identify.
  public static Key advisoryLock(DatabaseId database, List<Long> numbers) {
    TupleWriter out = in(database, -3).integer(numbers.size());
    numbers.forEach(out::integer);
    return Key.wrap(out.toBytes());
  }

  public static KeyRange notifications(DatabaseId database) {
    return under(in(database, -3).integer(0).toBytes());
  }

  static Key definition(long number) {
    return Key.wrap(in(DatabaseId.of(number), 0).integer(local(number)).toBytes());
  }

  /// The number of the definition under a key.
  static long number(DatabaseId database, Key definition) {
    return database.base()
        + new TupleReader(definition.unsafeBytes(), catalog(database).size()).integer();
  }

  /// Returns the key that lists a definition under a term of the [CatalogIndex].
  static Key listing(String term, long number) {
    return Key.wrap(in(DatabaseId.of(number), 0).beyond().text(term).integer(number).toBytes());
  }

  static KeyRange listings(DatabaseId database, String term) {
    return under(in(database, 0).beyond().text(term).toBytes());
  }

  /// The number of the definition that a key of the [CatalogIndex] lists.
  static long listed(DatabaseId database, Key listing) {
    var in = new TupleReader(listing.unsafeBytes(), in(database, 0).beyond().toBytes().length);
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
    try {
      Head head = Head.of(range.start());
      KeyRange whole =
          under(in(head.tablespace(), index(head.number(), indexOf(range.start()))).unsafeBytes());
      return whole.covers(range) ? whole : range;
    } catch (IllegalArgumentException noIndex) {
      return range;
    }
  }

  public static KeyRange definitions() {
    return definitions(DatabaseId.DEFAULT);
  }

  public static KeyRange definitions(DatabaseId database) {
    return under(in(database, 0).toBytes());
  }

  /// Returns the range of all keys that extend a prefix with further tuple elements.
  public static KeyRange under(byte[] prefix) {
    return KeyRange.of(Key.of(prefix), Key.wrap(new TupleWriter().raw(prefix).beyond().toBytes()));
  }

  private static TupleWriter of(long table) {
    return in(DatabaseId.of(table), local(table));
  }

  private static long local(long definition) {
    return definition - DatabaseId.of(definition).base();
  }

  private static TupleWriter in(DatabaseId database, long number) {
    return start(database).integer(number);
  }

  private static TupleWriter start(DatabaseId database) {
    TupleWriter out = new TupleWriter().raw(ROOT);
    return database.isDefault() ? out : out.integer(CREATED_DATABASES).integer(database.number());
  }
}
