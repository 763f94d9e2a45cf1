package meridian.server.console;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.admin.ConsoleRequest;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.model.ErrorReason;
import meridian.model.EtcdSpace;
import meridian.model.EtcdValue;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.KeyText;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.rights.Grant;
import meridian.rights.Right;
import meridian.rights.Role;
import meridian.rights.User;
import meridian.server.monitor.EtcdKeyNames;
import meridian.server.monitor.SqlSchemaCache;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.recorded.SqlKeyNames;
import meridian.sql.engine.schema.Names;
import meridian.txn.Entry;

/// Reads keys and values for a user.
///
/// @param uri has the user's credentials, so the cluster checks the rights
public record KeyBrowser(String uri, User user, SqlSchemaCache schema) {
  private static final int PAGE_ROWS = 25;
  private static final int PREVIEW_BYTES = 500;

  /// Some keys, in order.
  ///
  /// @param next the position of the next page, if there is one
  public record Page(List<Item> items, Optional<String> next) {}

  /// A key, and the beginning of its value.
  ///
  /// @param position identifies the whole value
  public record Item(String key, Bytes value, String position) {}

  /// What a user may read.
  ///
  /// @param prefixes those outside SQL
  /// @param tables the name of each table in a query, by its name in a key
  public record Readable(List<String> prefixes, SortedMap<String, String> tables) {}

  Readable readable() {
    Catalog catalog = catalog();
    var names = new Names(catalog, List.of());
    var tables = new TreeMap<String, String>();
    catalog.all(TableDefinition.class).stream()
        .filter(table -> table.keys().rows().stream().allMatch(keys -> user.may(Right.READ, keys)))
        .forEach(table -> tables.put(table.name(), names.of(table).sql()));
    return new Readable(prefixes(), tables);
  }

  private List<String> prefixes() {
    return Stream.concat(Stream.of(user.grants()), user.roles().stream().map(Role::grants))
        .flatMap(grants -> grants.all().stream())
        .map(Grant::prefix)
        .filter(prefix -> !SqlKeyLayout.isReserved(prefix))
        .distinct()
        .sorted()
        .map(prefix -> EtcdKeyNames.format(prefix).orElseGet(() -> text(prefix)))
        .toList();
  }

  private Catalog catalog() {
    return user.may(Right.READ, SqlKeyLayout.definitions()) ? schema.read() : Catalog.EMPTY;
  }

  Page page(ConsoleRequest.Keys request) {
    String written = request.prefix();
    Key prefix =
        EtcdKeyNames.parse(written)
            .or(
                () ->
                    written.indexOf('(') > 0
                        ? new SqlKeyParser(catalog()).parse(written)
                        : Optional.empty())
            .orElseGet(() -> KeyText.parse(written));
    KeyRange all = KeyRange.prefix(prefix);
    if (prefix.isEmpty() && !user.may(Right.READ, all)) {
      throw new IllegalArgumentException(
          user.name() + " may not read all keys: choose one of the listed prefixes or tables");
    }
    Page page = read(database -> page(database, all, request.after()));
    if (page.items().isEmpty() && written.startsWith("(") && prefix.equals(Key.utf8(written))) {
      throw new IllegalArgumentException(
          "no key begins with this text, and it is not a tuple such as (\"user\", 7)");
    }
    return page;
  }

  private Page page(Database database, KeyRange all, Optional<String> after) {
    Position from =
        after
            .map(Position::parse)
            .orElseGet(() -> new Position(database.afterAllCommits(all), Key.EMPTY));
    List<Item> found =
        database
            .scan(all.intersect(KeyRange.from(from.key())), ReadOptions.at(from.snapshot()))
            .limit(PAGE_ROWS + 1)
            .list()
            .stream()
            .map(entry -> item(entry, from.snapshot()))
            .toList();
    return new Page(
        found.stream().limit(PAGE_ROWS).toList(),
        found.stream().skip(PAGE_ROWS).findFirst().map(Item::position));
  }

  Bytes value(ConsoleRequest.Value request) {
    Position at = Position.parse(request.position());
    return read(database -> database.get(at.key(), ReadOptions.at(at.snapshot())))
        .map(value -> Bytes.of(shown(at.key(), value), Integer.MAX_VALUE))
        .orElseThrow(() -> new IllegalArgumentException("the key has expired: search again"));
  }

  private <T> T read(Function<Database, T> reader) {
    try (Database database = Meridian.connect(uri)) {
      return reader.apply(database);
    } catch (PermanentException failed) {
      throw failed.errorReason() == ErrorReason.SNAPSHOT_TOO_OLD
          ? new IllegalArgumentException(
              "the snapshot of the first page is no longer retained: search again", failed)
          : failed;
    }
  }

  private Item item(Entry entry, Timestamp snapshot) {
    return new Item(
        name(entry.key()),
        Bytes.of(shown(entry.key(), entry.value()), PREVIEW_BYTES),
        new Position(snapshot, entry.key()).format());
  }

  /// Leaves out the metadata of a key of the etcd API.
  private static byte[] shown(Key key, Value value) {
    boolean hasHeader = key.startsWith(EtcdSpace.KEYS) && EtcdValue.isWellFormed(value);
    return Arrays.copyOfRange(
        value.unsafeBytes(), hasHeader ? EtcdValue.HEADER_BYTES : 0, value.size());
  }

  private String name(Key key) {
    String hex = hex(key);
    if (SqlKeyLayout.isReserved(key) && SqlKeyNames.IN_TEXT.matcher(hex).matches()) {
      return schema.rewrite(hex);
    }
    return EtcdKeyNames.format(key).orElseGet(() -> text(key));
  }

  private static String text(Key key) {
    String text = KeyText.format(key);
    return Bytes.isLegible(text) && EtcdKeyNames.parse(text).isEmpty() ? text : hex(key);
  }

  private static String hex(Key key) {
    return "0x" + HexFormat.of().formatHex(key.unsafeBytes());
  }

  /// A key in a snapshot. All pages and values of a listing show the snapshot of its first page.
  private record Position(Timestamp snapshot, Key key) {
    static Position parse(String text) {
      byte[] bytes = HexFormat.of().parseHex(text);
      if (bytes.length < Long.BYTES) {
        throw new IllegalArgumentException("expected a position from an earlier page");
      }
      return new Position(
          new Timestamp(ByteBuffer.wrap(bytes).getLong()),
          Key.wrap(Arrays.copyOfRange(bytes, Long.BYTES, bytes.length)));
    }

    String format() {
      return HexFormat.of().toHexDigits(snapshot.packed())
          + HexFormat.of().formatHex(key.unsafeBytes());
    }
  }
}
