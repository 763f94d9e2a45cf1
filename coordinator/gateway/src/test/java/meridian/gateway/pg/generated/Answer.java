package meridian.gateway.pg.generated;

import java.math.BigDecimal;
import java.math.MathContext;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.postgresql.core.Oid;
import org.postgresql.jdbc.PgResultSet;

/// What a database has answered to a script with one result.
sealed interface Answer {
  record Failure(String state, String message) implements Answer {}

  /// @param types the OID of each column's type
  record Rows(List<Integer> types, List<List<String>> cells) implements Answer {
    /// The numbers of the types that a user creates differ between databases.
    private static final int FIRST_USER_OID = 16_384;

    private static final String NULL = "∅";

    /// A number, or a string that must be skipped.
    private static final Pattern NUMBER =
        Pattern.compile("\"[^\"]*\"|-?\\d+(\\.\\d+)?([eE][-+]?\\d+)?");

    /// Returns the rows without the last digits of floats, which depend on the order of a sum and
    /// on PostgreSQL's C library.
    List<String> normalized() {
      var rows = new ArrayList<String>();
      for (List<String> row : cells) {
        var values = new ArrayList<String>();
        for (String cell : row) {
          values.add(
              switch (types.get(values.size())) {
                case Oid.FLOAT8, Oid.FLOAT8_ARRAY -> rounded(cell, 13);
                case Oid.FLOAT4, Oid.FLOAT4_ARRAY -> rounded(cell, 5);
                default -> cell;
              });
        }
        rows.add(String.join("|", values));
      }
      return rows;
    }

    private static String rounded(String text, int digits) {
      return NUMBER
          .matcher(text)
          .replaceAll(
              number ->
                  number.group().startsWith("\"")
                      ? "$0"
                      : new BigDecimal(number.group(), new MathContext(digits))
                          .stripTrailingZeros()
                          .toString());
    }

    private static Rows read(ResultSet result) throws SQLException {
      var types = new ArrayList<Integer>();
      for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
        int oid = result.unwrap(PgResultSet.class).getColumnOID(i);
        types.add(oid < FIRST_USER_OID ? oid : FIRST_USER_OID);
      }
      var cells = new ArrayList<List<String>>();
      while (result.next()) {
        var row = new ArrayList<String>();
        for (int i = 1; i <= types.size(); i++) {
          row.add(Objects.requireNonNullElse(result.getString(i), NULL));
        }
        cells.add(row);
      }
      return new Rows(types, cells);
    }
  }

  static Answer of(Connection connection, String script) {
    try (Statement statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      boolean hasRows = statement.execute(script);
      while (!hasRows && statement.getUpdateCount() >= 0) {
        hasRows = statement.getMoreResults();
      }
      return Rows.read(statement.getResultSet());
    } catch (SQLException failure) {
      return new Failure(
          failure.getSQLState(), failure.getMessage().lines().findFirst().orElse(""));
    }
  }
}
