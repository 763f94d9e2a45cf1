package meridian.sql.engine.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPInputStream;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.Local;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.TableKeys;
import meridian.sql.engine.Client;

/// An in-memory store with the keys that the [Recorder] has saved for a script. Its cluster has not
/// finished the upgrade.
final class ReleasedStore implements AutoCloseable {
  private static final HexFormat HEX = HexFormat.of();

  final Local local = new Local(100);
  final Client client;
  private final String script;

  ReleasedStore(String script) {
    this.script = script;
    var batch = new Batch();
    for (String line : lines(script + ".keys.gz")) {
      String[] parts = line.split(" ", -1);
      batch.put(Key.wrap(HEX.parseHex(parts[0])), Value.wrap(HEX.parseHex(parts[1])));
    }
    kv().withReservedKeys().batch(batch);
    local.transport().setUpgraded(false);
    client = new Client(kv());
  }

  static List<String> lines(String resource) {
    try (InputStream file = requireNonNull(ReleasedStore.class.getResourceAsStream(resource));
        InputStream in = resource.endsWith(".gz") ? new GZIPInputStream(file) : file) {
      return new String(in.readAllBytes(), UTF_8).lines().toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /// Returns the statements of the script that match a regular expression.
  List<String> statements(String pattern) {
    return lines(script + ".sql").stream().filter(line -> line.matches(pattern)).toList();
  }

  Database kv() {
    return local.database();
  }

  void finishUpgrade() {
    local.transport().setUpgraded(true);
  }

  Catalog catalog() {
    return kv().reading(ReadOptions.STRICT, Catalog::read);
  }

  /// Returns all rows and index entries of a table, in all its tablespaces, as `key=value`.
  List<String> stored(Catalog catalog, String table) {
    TableKeys keys = catalog.table(table).orElseThrow().keys();
    return keys.all().stream()
        .flatMap(range -> kv().scan(range).list().stream())
        .filter(entry -> !keys.stamps().contains(entry.key()))
        .map(
            entry ->
                HEX.formatHex(entry.key().unsafeBytes())
                    + "="
                    + HEX.formatHex(entry.value().unsafeBytes()))
        .toList();
  }

  static List<String> keys(List<String> entries) {
    return entries.stream().map(entry -> entry.substring(0, entry.indexOf('='))).toList();
  }

  /// Returns what CHECK TABLE finds wrong.
  List<String> problems(String tables) {
    return Arrays.stream(client.rows("CHECK TABLE " + tables).split(";"))
        .filter(line -> !line.endsWith("all well"))
        .toList();
  }

  @Override
  public void close() {
    client.close();
    local.close();
  }
}
