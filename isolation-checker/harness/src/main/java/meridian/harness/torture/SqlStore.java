package meridian.harness.torture;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import meridian.client.Database;
import meridian.harness.workload.ClientOutcome;
import meridian.harness.workload.RangeQuery;
import meridian.harness.workload.Store;
import meridian.harness.workload.Txn;
import meridian.history.Op;
import meridian.history.Recorder;
import meridian.jdbc.MeridianDriver;
import meridian.model.Key;

/// Adapts one JDBC connection to Meridian to the workloads' [Store] interface.
///
/// The history records JDBC results rather than the underlying keys, so the checker finds bugs in
/// the SQL layer as well as in the store.
final class SqlStore implements Store {
  private static final int ATTEMPTS_MAX = 4;

  private final Work<Connection> connector;
  private final Optional<Database> database;
  private final SqlTables tables;
  private final RecordedSession session;

  private Optional<Connection> connection = Optional.empty();
  private int events;

  interface Work<T> {
    T run() throws SQLException;
  }

  /// Runs statements, and adds their reads and writes to a list.
  interface Recorded<T> {
    T run(List<Op> ops) throws SQLException;
  }

  /// @param database a connection without a recorder, which this store closes
  SqlStore(Database database, SqlTables tables, Recorder recorder) {
    this(() -> MeridianDriver.connect(database), Optional.of(database), tables, recorder);
  }

  /// Uses PostgreSQL's driver, and reconnects when its gateway is killed.
  SqlStore(Gateways gateways, SqlTables tables, Recorder recorder) {
    this(gateways::connectPostgres, Optional.empty(), tables, recorder);
  }

  private SqlStore(
      Work<Connection> connector,
      Optional<Database> database,
      SqlTables tables,
      Recorder recorder) {
    this.connector = connector;
    this.database = database;
    this.tables = tables;
    this.session = new RecordedSession(recorder);
  }

  @Override
  public <T> ClientOutcome<T> transact(Function<Txn, T> work) {
    for (int attempt = 1; ; attempt++) {
      ClientOutcome<T> ended = recorded(ops -> attempt(work, ops));
      if (!(ended instanceof ClientOutcome.Aborted<T>) || attempt == ATTEMPTS_MAX) {
        return ended;
      }
    }
  }

  private <T> T attempt(Function<Txn, T> work, List<Op> ops) throws SQLException {
    execute("begin");
    execute("savepoint start");
    try {
      T result = work.apply(new Statements(ops));
      execute("commit");
      return result;
    } catch (Failed failed) {
      if (connection.orElseThrow().isClosed()) {
        throw new SQLException("disconnected before COMMIT", "40001", failed);
      }
      // A stale read from a lagging replica can cause any error. Commit the reads to find out: if
      // they were stale, COMMIT fails with 40001; otherwise the original error is real.
      execute("rollback to start");
      execute("40001".equals(failed.error.getSQLState()) ? "rollback" : "commit");
      throw failed.error;
    }
  }

  /// Runs one transaction, and writes it into the history.
  <T> ClientOutcome<T> recorded(Recorded<T> work) {
    events++;
    return session.record(ops -> unrecorded(() -> work.run(ops)));
  }

  /// Runs one transaction that touches no register and no list.
  ///
  /// @throws IllegalStateException if it fails in a way that no fault explains
  <T> ClientOutcome<T> unrecorded(Work<T> work) {
    try {
      if (connection.isEmpty() || connection.get().isClosed()) {
        connection = Optional.of(connector.run());
      }
      return new ClientOutcome.Committed<>(work.run());
    } catch (SQLException error) {
      String why = error.getSQLState() + ": " + error.getMessage();
      return switch (String.valueOf(error.getSQLState())) {
        case "40001" -> new ClientOutcome.Aborted<>(why);
        case "08001", "57P03" -> new ClientOutcome.Aborted<>("could not connect: " + why);
        case "08006", "08007" -> new ClientOutcome.Unknown<>(why);
        default -> throw new IllegalStateException(why, error);
      };
    }
  }

  /// Runs a statement, and returns its rows, if it has any.
  List<List<String>> execute(String sql, String... parameters) throws SQLException {
    if (parameters.length == 0) {
      try (Statement statement = connection.orElseThrow().createStatement()) {
        return statement.execute(tables.resolve(sql)) ? rows(statement) : List.of();
      }
    }
    try (PreparedStatement statement =
        connection.orElseThrow().prepareStatement(tables.resolve(sql))) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setString(i + 1, parameters[i]);
      }
      return statement.execute() ? rows(statement) : List.of();
    }
  }

  boolean usesGateway() {
    return database.isEmpty();
  }

  /// Makes the next transaction use a new connection.
  void disconnect() throws SQLException {
    connection.orElseThrow().close();
  }

  private static List<List<String>> rows(Statement statement) throws SQLException {
    var rows = new ArrayList<List<String>>();
    try (ResultSet result = statement.getResultSet()) {
      while (result.next()) {
        var row = new ArrayList<String>();
        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
          row.add(result.getString(i));
        }
        rows.add(row);
      }
    }
    return rows;
  }

  @Override
  public void close() {
    try {
      if (connection.isPresent()) {
        connection.get().close();
      }
    } catch (SQLException failed) {
      throw new IllegalStateException(failed);
    } finally {
      database.ifPresent(Database::close);
    }
  }

  /// Carries an SQLException through workload code as an unchecked exception.
  private static final class Failed extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final SQLException error;

    Failed(SQLException error) {
      super(error);
      this.error = error;
    }
  }

  /// Translates a workload's operations to SQL statements.
  private final class Statements implements Txn {
    /// The queries that read a register, used in rotation: by primary key, by index and through a
    /// join.
    private static final List<String> READS =
        List.of(
            "select v from %s where k = ?",
            "select v from %s where alias = ?",
            "select v from %s where alias || '!' = ? || '!' and v is not null",
            "select v from %s r left join parent_$ p on p.id = r.parent where k = ? and tag = 0");

    private final List<Op> ops;

    Statements(List<Op> ops) {
      this.ops = ops;
    }

    @Override
    public Optional<String> read(String key) {
      String sql = READS.get((events + ops.size()) % READS.size()).formatted(SqlTables.of(key));
      Optional<String> value = column(sql, key).stream().findFirst();
      ops.add(new Op.Read(key, value));
      return value;
    }

    @Override
    public void write(String key, String value) {
      column(SqlTables.write(key), key, key, value);
      ops.add(new Op.Write(key, Optional.of(value)));
    }

    @Override
    public SortedMap<String, String> scan(RangeQuery query) {
      String sql =
          "select k, v from even_$ where k >= ? and k < ? union all select k, v from odd_$ where k >= ? and k < ? order by k"
              + (query.reverse() ? " desc limit " : " limit ")
              + query.limit();
      try {
        var rows = execute(sql, query.from(), query.to(), query.from(), query.to()).stream();
        return query.record(
            rows.map(row -> Map.entry(Key.utf8(row.getFirst()), row.getLast())).toList(), ops::add);
      } catch (SQLException error) {
        throw new Failed(error);
      }
    }

    @Override
    public void delete(String key) {
      column("delete from " + SqlTables.of(key) + " where k = ?", key);
      ops.add(new Op.Write(key, Optional.empty()));
    }

    @Override
    public List<String> readList(String key) {
      List<String> elements = column("select v from element_$ where k = ? order by place", key);
      ops.add(new Op.ReadList(key, elements));
      return elements;
    }

    @Override
    public void append(String key, String element) {
      column(
          "insert into element_$(k, place, v) values (?, (select count(*) from element_$ where k = ?), ?)",
          key,
          key,
          element);
      ops.add(new Op.Append(key, element));
    }

    private List<String> column(String sql, String... parameters) {
      try {
        return execute(sql, parameters).stream().map(List::getFirst).toList();
      } catch (SQLException error) {
        throw new Failed(error);
      }
    }
  }
}
