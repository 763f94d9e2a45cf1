package meridian.server.console;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import meridian.admin.ConsoleRequest;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.KeyText;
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
    Key start =
        request.after().map(hex -> Key.of(HexFormat.of().parseHex(hex)).next()).orElse(Key.EMPTY);
    KeyRange range = KeyRange.prefix(prefix).intersect(KeyRange.from(start));
    try (Database database = Meridian.connect(uri)) {
      List<Entry> found = database.scan(range).take(PAGE_ROWS + 1).list();
      boolean hasMore = found.size() > PAGE_ROWS;
      return new Rows(
          List.of("Key", "Value"),
          found.stream().limit(PAGE_ROWS).map(entry -> row(entry, schema)).toList(),
          hasMore,
          hasMore
              ? Optional.of(HexFormat.of().formatHex(found.get(PAGE_ROWS - 1).key().toByteArray()))
              : Optional.empty());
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
