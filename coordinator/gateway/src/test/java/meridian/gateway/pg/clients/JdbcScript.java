package meridian.gateway.pg.clients;

import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Collects the metadata that pgjdbc reports for the tables of `schema.sql` and for prepared
/// statements, and the outputs of callable statements.
final class JdbcScript {
  private static final String STATEMENTS =
      """
      select * from invoice where ? < total and number in (?, ?) limit ? offset ?
      select 1 from invoice where "Sent At" between ? and ? and scan = ? and details = ?
      select id from customer where name like ? and id = any(?) and visits <> all(?)
      select ?::int, cast(? as bigint), ?::bytea, ?::jsonb, ?::uuid[], ?::timestamptz, ?::text
      select coalesce(?, visits), case when ? then ? else id end, nullif(id, ?) from customer
      select 1 from invoice where (customer, number) > (?, ?) and abs(number) = ?
      select count(*), sum(id), now() from customer group by visits having count(*) > ?
      select 1 from customer join invoice on id = customer + ? where id in (select number * ? from invoice)
      with few as (select id from customer where visits < ? limit ?) select * from few where id > ?
      select 1 from (select id + ? as n from customer) s where n = ? union select id from customer limit ?
      select left(name, ?), lower(?), substr(name, ?, ?) from customer where ? or active
      insert into invoice values (?, ?, ?, ?, ?, ?), (?, ?, ?, ?, ?, ?) returning number
      insert into invoice(customer, number) select id, ? from customer
      insert into customer(name) values (?) on conflict (name) do update set visits = customer.visits + ?, active = ?
      update invoice set total = total * ?, details = ?, scan = ? where number = ? returning total
      delete from invoice where "Sent At" < ?
      """;

  private final List<String> lines = new ArrayList<>();

  static List<String> run(Endpoint endpoint) throws SQLException {
    var script = new JdbcScript();
    try (Connection connection = endpoint.connect()) {
      script.describeTables(connection.getMetaData());
      for (String text : STATEMENTS.lines().toList()) {
        script.describeStatement(connection, text);
      }
      script.callRoutines(connection);
    }
    return script.lines;
  }

  private void callRoutines(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          """
          create function name_of(n int, out name text) language sql as $$ select 'f' || n $$;
          create procedure name_in(out name text, n int) language sql as $$ select 'p' || n $$
          """);
    }
    for (String text :
        List.of("{? = call to_hex(?)}", "{call name_of(?, ?)}", "call name_in(?, ?)")) {
      try (CallableStatement call = connection.prepareCall(text)) {
        // The driver names a statement, and uses its described types, from the fifth execution on.
        for (int n = 10; n < 17; n++) {
          call.registerOutParameter(1, Types.VARCHAR);
          call.setInt(2, n);
          call.execute();
          lines.add(text + ": " + call.getString(1));
        }
      }
    }
  }

  private void describeTables(DatabaseMetaData database) throws SQLException {
    print(() -> database.getSchemas(null, "public"));
    print(() -> database.getTables(null, "public", "%", null));
    print(() -> database.getColumns(null, "public", "%", "%"));
    print(() -> database.getPrimaryKeys(null, "public", "invoice"));
    print(() -> database.getImportedKeys(null, "public", "invoice"));
    print(() -> database.getExportedKeys(null, "public", "customer"));
    print(() -> database.getIndexInfo(null, "public", "invoice", false, true));
    print(() -> database.getBestRowIdentifier(null, "public", "customer", 0, false));
    print(() -> database.getCrossReference(null, "public", "customer", null, "public", "invoice"));
    print(() -> database.getTablePrivileges(null, "public", "customer"));
    print(() -> database.getColumnPrivileges(null, "public", "customer", "id"));
    print(() -> database.getProcedureColumns(null, "public", "%", "%"));
    print(() -> database.getFunctionColumns(null, "public", "%", "%"));
    print(database::getClientInfoProperties);
    lines.add(Stream.of(database.getSQLKeywords().split(",")).sorted().toList().toString());
    lines.add(database.getDefaultTransactionIsolation() + " " + database.getMaxColumnsInIndex());
    try (ResultSet types = database.getTypeInfo()) {
      while (types.next()) {
        if (types.getString(1).equals("_uuid")) {
          lines.add(types.getString("DATA_TYPE"));
        }
      }
    }
    print(() -> database.getProcedures(null, "public", "%"));
    print(() -> database.getFunctions(null, "public", "%"));
    print(() -> database.getUDTs(null, "public", "%", null));
  }

  private interface Query {
    ResultSet run() throws SQLException;
  }

  private void print(Query query) {
    try (ResultSet rows = query.run()) {
      while (rows.next()) {
        var line = new StringBuilder();
        for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
          if (!rows.getMetaData().getColumnLabel(i).matches("CARDINALITY|PAGES")) {
            line.append(rows.getString(i)).append('|');
          }
        }
        lines.add(line.toString());
      }
    } catch (SQLException failed) {
      lines.add(failed.toString());
    }
  }

  private void describeStatement(Connection connection, String text) {
    var line = new StringBuilder(text).append(':');
    try (PreparedStatement statement = connection.prepareStatement(text)) {
      var parameters = statement.getParameterMetaData();
      for (int i = 1; i <= parameters.getParameterCount(); i++) {
        line.append(' ').append(parameters.getParameterTypeName(i));
      }
      ResultSetMetaData result = statement.getMetaData();
      for (int i = 1; result != null && i <= result.getColumnCount(); i++) {
        line.append(", ")
            .append(result.getColumnLabel(i))
            .append(' ')
            .append(result.getColumnType(i));
      }
    } catch (SQLException failed) {
      line.append(failed);
    }
    lines.add(line.toString());
  }
}
