package meridian.sql.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import meridian.sql.Local;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests every call in the [Grid], with literals and with columns. Meridian must give PostgreSQL's
/// type and text or its SQLSTATE, or refuse the call with 0A000.
///
/// By default the test takes a fixed sample of the calls of each template.
/// `-Dpostgres.allCalls=true` runs all of them.
@Tag("slow")
class FunctionGridTest {
  private static final boolean IS_COMPLETE = Boolean.getBoolean("postgres.allCalls");
  private static final String REFUSED = "0A000";

  /// The last digit of a function such as `exp` depends on PostgreSQL's C library.
  private static final MathContext FLOAT_DIGITS = new MathContext(14);

  private final List<String> wrong = new ArrayList<>();
  private int compared;

  @Test
  void noCallDiffers() throws IOException, SQLException {
    assumeTrue(Postgres.programs().isPresent(), "PostgreSQL is not installed");
    try (var server = new Postgres(Postgres.programs().orElseThrow());
        Connection theirs = server.connect();
        var local = new Local(3);
        Connection ours = local.connect()) {
      var grid = new Grid(theirs);
      for (Connection connection : List.of(ours, theirs)) {
        Local.each(connection, "set time zone 'America/New_York'");
        grid.createTable(connection);
      }
      for (String template : grid.templates) {
        var calls = new ArrayList<>(grid.calls(template).toList());
        Collections.shuffle(calls, new Random(1));
        int sample = IS_COMPLETE ? calls.size() : grid.isFromCatalog(template) ? 1 : 40;
        for (String call : calls.subList(0, Math.min(sample, calls.size()))) {
          compare(compared % 2 == 0 ? call : grid.overColumns(call) + " from v", ours, theirs);
        }
      }
    }
    assertEquals("", String.join("\n", wrong));
    assertTrue(compared > 2_000, "refusals test little: " + compared);
  }

  private void compare(String call, Connection ours, Connection theirs) {
    String our = answer(ours, call);
    if (!our.equals(REFUSED)) {
      compared++;
      String their = answer(theirs, call);
      if (!our.equals(their) && !their.equals(REFUSED)) {
        wrong.add("%s: %s, in PostgreSQL %s".formatted(call, our, their));
      }
    }
  }

  private static String answer(Connection connection, String query) {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("select " + query)) {
      String type = rows.getMetaData().getColumnTypeName(1);
      String text = rows.next() ? rows.getString(1) : "no row";
      boolean isInexact = type.equals("float8") && text != null && text.matches("-?\\d.*");
      return type
          + " "
          + (isInexact ? new BigDecimal(text, FLOAT_DIGITS).stripTrailingZeros() : text);
    } catch (SQLException refused) {
      return refused.getSQLState();
    }
  }
}
