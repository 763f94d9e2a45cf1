package meridian.bench.suite;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.bench.Progress;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.jdbc.MeridianDriver;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.shell.LocalCluster;
import meridian.shell.sql.CsvTableImporter;

/// Measures the overhead of SQL over the underlying key-value client. Both run equivalent
/// operations alternately, in one process and on the same shard.
public final class SqlBench {
  private static final int ROWS = 10_000;

  /// The number of rows that `.import` writes per transaction.
  private static final int ROWS_PER_BATCH = 5_000;

  private static final int IMPORTS = 9;
  private static final int JOINS = 9;
  private static final double NANOS_PER_MILLI = 1_000_000.0;

  /// The median latencies of an SQL operation and of its key-value equivalent.
  public record Row(String comparison, double sqlMillis, double clientMillis, double ratio) {}

  private final Progress progress;
  private final List<Row> table = new ArrayList<>();

  public SqlBench(Progress progress) {
    this.progress = progress;
  }

  /// Returns a row for each comparison, measured both with and without wide-area delays.
  public List<Row> run() throws SQLException {

    for (boolean isWide : new boolean[] {true, false}) {
      progress.startPhase("starting a cluster");
      try (LocalCluster cluster = LocalCluster.start(Optional.empty(), isWide, true);
          Database kv =
              Meridian.connect(
                  cluster.endpoints(), Options.defaults().withTimeout(Duration.ofMinutes(1)));
          Connection sql = MeridianDriver.connect(kv)) {
        single(kv, sql, isWide ? 15 : 1_500, isWide ? ", between regions" : "");
        if (!isWide) {
          imports(kv, sql, false);
          imports(kv, sql, true);
          joins(kv, sql);
        }
      }
    }
    return List.copyOf(table);
  }

  /// An operation to time.
  private interface Work {
    void run(int number) throws SQLException;
  }

  private void single(Database kv, Connection sql, int times, String where) throws SQLException {
    executeAll(
        sql,
        "create table acc(id int primary key, n int)",
        "create table tag(id int primary key)",
        "create table entry(id int primary key, acc int references acc, tag int references tag)",
        "insert into acc select x, x from generate_series(0, 99) x",
        "insert into tag select x from generate_series(0, 99) x");
    for (int i = 0; i < 100; i++) {
      kv.put(key(i), Value.number(i));
    }
    try (PreparedStatement select = sql.prepareStatement("select n from acc where id = ?");
        PreparedStatement update = sql.prepareStatement("update acc set n = ? where id = ?");
        PreparedStatement insert = sql.prepareStatement("insert into entry values (?, ?, ?)")) {
      compare(
          "SELECT by primary key : get" + where,
          times,
          i -> {
            select.setInt(1, i % 100);
            try (ResultSet rows = select.executeQuery()) {
              rows.next();
            }
          },
          i -> kv.get(key(i % 100)));
      Work put = i -> kv.put(key(i % 100), Value.number(i));
      compare(
          "UPDATE by primary key : put" + where,
          times,
          i -> {
            update.setInt(1, i);
            update.setInt(2, i % 100);
            update.executeUpdate();
          },
          put);
      compare(
          "INSERT with two foreign keys : put" + where,
          times,
          i -> {
            insert.setInt(1, i);
            insert.setInt(2, i % 100);
            insert.setInt(3, i % 100);
            insert.executeUpdate();
          },
          put);
      compare(
          "transaction of four statements : put" + where,
          times,
          i ->
              executeAll(
                  sql,
                  "begin",
                  "select n from acc where id = " + i % 100,
                  "select n from acc where id = " + (i + 1) % 100,
                  "update acc set n = n - 1 where id = " + i % 100,
                  "update acc set n = n + 1 where id = " + (i + 1) % 100,
                  "commit"),
          put);
    }
  }

  /// Compares a CSV import with writing as many keys through the key-value client. Each import
  /// fills a new table. With `isShuffled`, the rows are in random order, so the keys of each batch
  /// fall between those already written.
  private void imports(Database kv, Connection sql, boolean isShuffled) throws SQLException {
    var ids = new ArrayList<>(IntStream.range(0, ROWS).boxed().toList());
    if (isShuffled) {
      Collections.shuffle(ids, new Random(1));
    }
    String name = isShuffled ? "shuffled" : "sorted";
    for (int i = 0; i < 2 * IMPORTS; i++) {
      executeAll(sql, "create table " + name + i + "(id int primary key, b int, name varchar(40))");
    }
    String text = "x".repeat(40);
    try {
      Path file = Files.createTempFile("meridian-bench", ".csv");
      try {
        Files.writeString(
            file,
            ids.stream()
                .map(id -> id + "," + id + "," + text)
                .collect(Collectors.joining("\n", "id,b,name\n", "\n")));
        compare(
            "`.import` of 10,000 " + name + " rows : the same keys by `Batch`",
            IMPORTS,
            number -> CsvTableImporter.load(kv, file, name + number),
            number -> {
              for (int from = 0; from < ROWS; from += ROWS_PER_BATCH) {
                var batch = new Batch();
                for (int id : ids.subList(from, from + ROWS_PER_BATCH)) {
                  batch.put(
                      Key.utf8("sql" + (isShuffled ? "x" : "y") + number + "/" + (ROWS + id)),
                      Value.utf8(text + id));
                }
                kv.batch(batch);
              }
            });
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void joins(Database kv, Connection sql) throws SQLException {
    executeAll(
        sql,
        "create table a(id int primary key, b int, name varchar(40))",
        "create table b(id int primary key, c int, name varchar(40))");
    String text = "x".repeat(40);
    var rows = new Batch();

    for (int i = 0; i < ROWS; i++) {
      rows.put(key(i), Value.utf8(text + i));
    }
    kv.batch(rows);
    executeAll(
        sql,
        "insert into a select x, x, repeat('x', 40) from generate_series(0, " + (ROWS - 1) + ") x");
    executeAll(sql, "insert into b select id, b, name from a");
    Work scans =
        any -> {
          kv.scan(KeyRange.prefix(Key.utf8("sqlbench"))).list();
          kv.scan(KeyRange.prefix(Key.utf8("sqlbench"))).list();
        };
    String count = "select count(*), max(a.name) from a join b on a.b = b.";
    compare(
        "join of 10,000 by 10,000, by key : scans of both",
        JOINS,
        i -> executeAll(sql, count + "id"),
        scans);
    compare(
        "the same, not by key : scans of both", JOINS, i -> executeAll(sql, count + "c"), scans);
  }

  private static Key key(int number) {
    return Key.utf8("sqlbench%05d".formatted(number));
  }

  private static void executeAll(Connection sql, String... statements) throws SQLException {
    try (Statement statement = sql.createStatement()) {
      for (String one : statements) {
        statement.execute(one);
      }
    }
  }

  /// Times both operations alternately, after an equal number of warm-up runs.
  private void compare(String what, int times, Work sql, Work client) throws SQLException {
    progress.startPhase(what);
    double[] ofSql = new double[times];
    double[] ofClient = new double[times];
    for (int i = 0; i < 2 * times; i++) {
      ofSql[i % times] = millis(sql, i);
      ofClient[i % times] = millis(client, i);
    }
    double a = median(ofSql);
    double b = median(ofClient);
    table.add(new Row(what, a, b, a / b));
  }

  private static double millis(Work work, int number) throws SQLException {
    long begun = System.nanoTime();
    work.run(number);
    return (System.nanoTime() - begun) / NANOS_PER_MILLI;
  }

  private static double median(double[] values) {
    Arrays.sort(values);
    return values[values.length / 2];
  }
}
