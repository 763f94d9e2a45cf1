package meridian.compatibility;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.postgresql.core.Oid;
import org.postgresql.jdbc.PgResultSet;

/// Runs SQL through Meridian's driver or the PostgreSQL gateway, and returns the results as text.
record SqlSession(Connection connection) implements AutoCloseable {
  static SqlSession jdbc(String url) throws SQLException {
    return new SqlSession(DriverManager.getConnection("jdbc:" + url));
  }

  /// @param login `user:password`
  static SqlSession postgres(int port, String login, String database) throws SQLException {
    String[] parts = login.split(":", 2);
    return new SqlSession(
        DriverManager.getConnection(
            "jdbc:postgresql://127.0.0.1:" + port + "/" + database + "?preferQueryMode=simple",
            parts[0],
            parts[1]));
  }

  /// Returns the column names and then the rows, or nothing if the statement has no result set.
  List<List<String>> run(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.setQueryTimeout(60);
      if (!statement.execute(sql)) {
        return new ArrayList<>();
      }
      ResultSet result = statement.getResultSet();
      var rows = new ArrayList<List<String>>(List.of(new ArrayList<>()));
      int columns = result.getMetaData().getColumnCount();
      for (int i = 1; i <= columns; i++) {
        rows.getFirst().add(result.getMetaData().getColumnLabel(i));
      }
      while (result.next()) {
        rows.add(new ArrayList<>());
        for (int i = 1; i <= columns; i++) {
          rows.getLast()
              .add(result instanceof PgResultSet wire ? wireText(wire, i) : text(result, i));
        }
      }
      return rows;
    }
  }

  private static String wireText(PgResultSet row, int column) throws SQLException {
    String text = row.getString(column);
    if (text == null) {
      return "NULL";
    }
    return switch (row.getColumnOID(column)) {
      case Oid.FLOAT4, Oid.FLOAT8, Oid.NUMERIC -> number(text);
      default -> text;
    };
  }

  private static String text(ResultSet row, int column) throws SQLException {
    if (row.getObject(column) == null) {
      return "NULL";
    }
    return switch (row.getMetaData().getColumnType(column)) {
      case Types.BOOLEAN, Types.BIT -> row.getBoolean(column) ? "t" : "f";
      case Types.BINARY, Types.VARBINARY, Types.BLOB ->
          row.getObject(column) instanceof UUID id
              ? id.toString()
              : "\\x" + HexFormat.of().formatHex(row.getBytes(column));
      case Types.NUMERIC, Types.DECIMAL, Types.REAL, Types.FLOAT, Types.DOUBLE ->
          number(row.getString(column));
      case Types.TIMESTAMP_WITH_TIMEZONE ->
          row.getObject(column, OffsetDateTime.class)
                  .withOffsetSameInstant(ZoneOffset.UTC)
                  .format(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
                  .replace('T', ' ')
              + "+00";
      default -> row.getString(column);
    };
  }

  private static String number(String text) {
    if (text.matches("NaN|-?Infinity")) {
      return text;
    }
    BigDecimal number = new BigDecimal(text).stripTrailingZeros();
    return number.scale() < -20 ? number.toString() : number.toPlainString();
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
