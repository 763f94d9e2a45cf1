package meridian.sql.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import meridian.model.Key;
import meridian.model.KeyRange;
import org.junit.jupiter.api.Test;

class WholeIndexTest {
  @Test
  void onlyRangesWithinAnIndexAreWidened() {
    Key index = SqlKeyLayout.index(300, 2);
    assertEquals(
        SqlKeyLayout.under(index.toByteArray()),
        SqlKeyLayout.wholeIndex(KeyRange.point(index.next())));
    for (KeyRange other :
        List.of(
            KeyRange.point(SqlKeyLayout.stamp(300)),
            SqlKeyLayout.under(SqlKeyLayout.table(300)),
            KeyRange.from(index))) {
      assertEquals(other, SqlKeyLayout.wholeIndex(other));
    }
  }
}
