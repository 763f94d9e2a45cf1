package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigDecimal;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A recursive term rounds arithmetic on a column of its previous step.
class RecursiveRoundingTest extends Cases {
  @Test
  void eachStepIsRounded() throws SQLException {
    for (String type : List.of("numeric", "double precision")) {
      gives("300100;900300", steps(type, "floor(x * 3)"));
      gives("14300;2100", steps(type, "ceil(x / 7)"));
      gives("14300;2000", steps(type, "round(x / 7)"));
      gives("99900;99800", steps(type, "trunc(x - 1)"));
    }
    gives("14294;2042", steps("numeric", "round(x / 7, 2)"));
  }

  @Test
  void theFirstValueMayBeABareParameter() throws SQLException {
    String query = steps("numeric", "floor(x * 3)").replace("1000.55::numeric", "?");
    try (PreparedStatement statement = c.prepareStatement(query)) {
      statement.setBigDecimal(1, new BigDecimal("1000.55"));
      assertEquals(List.of("300100", "900300"), Local.rows(statement.executeQuery()));
    }
  }

  private static String steps(String type, String step) {
    return ("with recursive r(x, n) as (select 1000.55::%s, 0 union all select %s, n + 1 from r"
            + " where n < 2) select (x * 100)::int from r where n > 0 order by n")
        .formatted(type, step);
  }
}
