package meridian.server.console;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import meridian.admin.ConsoleRequest;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.KeyText;
import meridian.model.Timestamp;
import meridian.model.TupleText;
import meridian.server.monitor.SqlSchemaCache;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.txn.Entry;

/// Reads a page of keys.
final class KeyBrowser {
  private static final int PAGE_ROWS = 25;

  private KeyBrowser() {}

  static Rows page(String uri, ConsoleRequest.Keys request, SqlSchemaCache schema) {
    Key prefix = KeyText.parse(request.prefix());
    KeyRange all = KeyRange.prefix(prefix);
    try (Database database = Meridian.connect(uri)) {
      Position from =
          request
              .after()
              .map(Position::parse)
              .orElseGet(() -> new Position(database.afterAllCommits(all), Key.EMPTY));
      KeyRange rest = all.intersect(KeyRange.from(from.start()));
      List<Entry> found =
          database.scan(rest, ReadOptions.at(from.snapshot())).limit(PAGE_ROWS + 1).list();
      boolean hasMore = found.size() > PAGE_ROWS;
      return new Rows(
          List.of("Key", "Value"),
          found.stream().limit(PAGE_ROWS).map(entry -> row(entry, schema)).toList(),
          hasMore,
          hasMore
              ? Optional.of(new Position(from.snapshot(), found.getLast().key()).format())
              : Optional.empty());
    } catch (PermanentException failed) {
      throw failed.errorReason() == ErrorReason.SNAPSHOT_TOO_OLD
          ? new IllegalArgumentException(
              "the snapshot of the first page is no longer retained: search again", failed)
          : failed;
    }
  }

  /// Where a listing continues. All its pages show the snapshot of the first.
  private record Position(Timestamp snapshot, Key start) {
    static Position parse(String text) {
      byte[] bytes = HexFormat.of().parseHex(text);
      if (bytes.length < Long.BYTES) {
        throw new IllegalArgumentException("after: expected the position of an earlier page");
      }
      return new Position(
          new Timestamp(ByteBuffer.wrap(bytes).getLong()),
          Key.wrap(Arrays.copyOfRange(bytes, Long.BYTES, bytes.length)));
    }

    String format() {
      return HexFormat.of().toHexDigits(snapshot.packed())
          + HexFormat.of().formatHex(start.unsafeBytes());
    }
  }

  private static List<String> row(Entry entry, SqlSchemaCache schema) {
    String key = TupleText.of(entry.key()).orElseGet(() -> text(entry.key().toByteArray()));
    return List.of(
        Rows.cell(SqlKeyLayout.isReserved(entry.key()) ? schema.rewrite(key) : key),
        Rows.cell(text(entry.value().toByteArray())));
  }

  /// Formats bytes as text, or in hexadecimal if the text would hide or reorder characters, or look
  /// like hexadecimal.
  private static String text(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    return text.matches("(?!0x)[\\P{C}\\n\\t&&[^\\uFFFD]]*")
        ? text
        : "0x" + HexFormat.of().formatHex(bytes);
  }
}
