package meridian.sql;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Write;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.engine.dump.Dump;
import meridian.sql.engine.session.Session;
import meridian.txn.ClientMessage;
import meridian.txn.Entry;

/// An in-memory store with the tablespaces `eu` and `us`. Its coordinator is in the region of `us`,
/// and a step of a schema change covers 4 keys.
final class PlacedStore implements AutoCloseable {
  /// Simulates a client crash: the SQL layer does not catch this error, so it undoes nothing.
  static final class Death extends Error {
    private static final long serialVersionUID = 1;
  }

  interface Action {
    void run() throws SQLException;
  }

  static final Action DIE =
      () -> {
        throw new Death();
      };

  final Local local = new Local(3);
  private final List<Connection> connections = new ArrayList<>();

  PlacedStore() throws SQLException {
    Local.each(
        connect(),
        "create tablespace eu with (regions = 'belgium')",
        "create tablespace us with (regions = 'oregon, iowa', survive = 'none')");
  }

  Connection connect() throws SQLException {
    connections.add(local.connect());
    connections.getLast().unwrap(Session.class).steps().setRows(4);
    return connections.getLast();
  }

  Catalog catalog() {
    return local.database().read(ReadOptions.STRICT, Catalog::read);
  }

  /// Returns the tablespaces in which a key or a value contains a text.
  Set<String> holdersOf(String marker) {
    var tablespaces = new Tablespaces(catalog());
    var names = new TreeSet<String>();
    for (Entry entry : local.database().scan(KeyRange.prefix(SqlKeyLayout.root())).list()) {
      if (text(entry.key().unsafeBytes()).contains(marker)
          || text(entry.value().unsafeBytes()).contains(marker)) {
        names.add(tablespaces.name(SqlKeyLayout.tablespaceOf(entry.key())));
      }
    }
    return names;
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /// Runs a statement on a new connection, and an action at its nth report of progress.
  ///
  /// @return whether the statement has got that far
  boolean during(String statement, int nth, Action action) throws SQLException {
    var reports = new AtomicInteger();
    Connection c = connect();
    c.unwrap(Session.class)
        .steps()
        .onProgress(
            progress -> {
              try {
                if (reports.incrementAndGet() == nth) {
                  action.run();
                }
              } catch (SQLException failed) {
                throw new AssertionError(failed);
              }
            });
    try {
      Local.each(c, statement);
    } catch (Death expected) {
      // The action has ended the statement.
    }
    return reports.get() >= nth;
  }

  /// Returns the tablespaces of the keys that a statement reads.
  Set<String> read(Connection c, String statement) throws SQLException {
    return read(c, statement, any -> true);
  }

  Set<String> read(Connection c, String statement, Predicate<Key> selected) throws SQLException {
    var tablespaces = new Tablespaces(catalog());
    var names = new TreeSet<String>();
    local
        .transport()
        .lose(
            0,
            request -> {
              if (request instanceof ClientMessage.Read read) {
                read.ranges().stream()
                    .map(range -> range.keys().start())
                    .filter(selected.and(key -> SqlKeyLayout.tableOf(key).isPresent()))
                    .forEach(key -> names.add(tablespaces.name(SqlKeyLayout.tablespaceOf(key))));
              }
              return false;
            },
            reply -> false);
    Local.each(c, statement);
    local.transport().lose(0, request -> false, reply -> false);
    return names;
  }

  /// Returns the tablespaces in which the commits of a script validate bounds with a text.
  Set<String> validated(Connection c, String script, String marker) throws SQLException {
    return logged(marker, () -> Local.each(c, script.split("; ")));
  }

  /// Returns the tablespaces that log a text, as part of a key that a commit validates or writes.
  Set<String> logged(String marker, Action action) throws SQLException {
    var tablespaces = new Tablespaces(catalog());
    var names = new TreeSet<String>();
    local
        .transport()
        .lose(
            0,
            request -> {
              if (request instanceof ClientMessage.Commit commit) {
                Stream.concat(
                        commit.reads().stream().map(read -> read.observed().range()),
                        commit.writes().stream().map(Write::keys))
                    .flatMap(range -> Stream.concat(Stream.of(range.start()), range.end().stream()))
                    .filter(key -> text(key.unsafeBytes()).contains(marker))
                    .forEach(key -> names.add(tablespaces.name(SqlKeyLayout.tablespaceOf(key))));
              }
              return false;
            },
            reply -> false);
    action.run();
    local.transport().lose(0, request -> false, reply -> false);
    return names;
  }

  static String dump(Connection c) throws SQLException {
    return Dump.text(c.unwrap(Database.class), DatabaseId.DEFAULT);
  }

  @Override
  public void close() throws SQLException {
    for (Connection connection : connections) {
      connection.close();
    }
    local.close();
  }
}
