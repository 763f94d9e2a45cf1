package meridian.backup.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.backup.BackupException;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.Transaction;
import meridian.exit.ExitCode;
import meridian.jdbc.MeridianDriver;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;

/// The statements that give a restored table its replicas and foreign keys. They are stored in the
/// transaction that publishes the table, so a repeated command runs those that an interrupted one
/// has left.
public final class TableCompletion {
  private static final String DUPLICATE_OBJECT = "42710";

  private final Database database;
  private final String name;
  private final Optional<Timestamp> at;
  private final Key note;

  /// @param name the table's name in the cluster
  /// @param at the time that the command asks for. Another time is another restore
  public TableCompletion(Database database, String name, Optional<Timestamp> at) {
    this.database = database.withReservedKeys();
    this.name = name;
    this.at = at;
    this.note = SqlKeyLayout.note(DatabaseId.DEFAULT, "restored " + name.toLowerCase(Locale.ROOT));
  }

  /// Runs the stored statements of this restore, and returns whether there were any.
  ///
  /// @throws BackupException if one fails; it then remains stored
  public boolean run() {
    Optional<TableDefinition> table = database.read(ReadOptions.STRICT, Catalog::read).table(name);
    if (table.isEmpty()) {
      return false;
    }
    long number = table.get().number();
    List<String> statements =
        database
            .get(note)
            .map(
                value ->
                    value.toUtf8().lines().map(line -> URLDecoder.decode(line, UTF_8)).toList())
            .filter(lines -> lines.getFirst().equals(header(number)))
            .map(lines -> lines.subList(1, lines.size()))
            .orElse(List.of());
    for (int i = 0; i < statements.size(); i++) {
      execute(statements.get(i));
      List<String> rest = statements.subList(i + 1, statements.size());
      database.transact(
          tx -> {
            store(tx, number, rest);
          });
    }
    return !statements.isEmpty();
  }

  void store(Transaction tx, long table, List<String> statements) {
    if (statements.isEmpty()) {
      tx.delete(note);
    } else {
      Stream<String> lines = Stream.concat(Stream.of(header(table)), statements.stream());
      tx.put(
          note,
          Value.utf8(lines.map(line -> URLEncoder.encode(line, UTF_8)).collect(joining("\n"))));
    }
  }

  private String header(long table) {
    return table + " " + at.orElse(Timestamp.MAX).packed();
  }

  private void execute(String sql) {
    try (Connection connection = MeridianDriver.connect(database);
        var statement = connection.createStatement()) {
      statement.execute(sql);
    } catch (SQLException failure) {
      if (DUPLICATE_OBJECT.equals(failure.getSQLState())) {
        return; // an interrupted run has added the constraint
      }
      throw new BackupException(
          ExitCode.FAILED,
          "table %s has its rows, but `%s` has failed: %s. Correct that, and run the same command again"
              .formatted(name, sql, failure.getMessage()));
    }
  }
}
