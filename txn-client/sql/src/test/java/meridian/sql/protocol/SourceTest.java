package meridian.sql.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import meridian.sql.engine.session.Source;
import meridian.sql.syntax.SqlError;
import org.junit.jupiter.api.Test;

class SourceTest {
  private static List<String> texts(String script) {
    return Source.split(script).stream().map(Source::text).toList();
  }

  @Test
  void semicolonsInQuotesAndCommentsDoNotEndAStatement() {
    String first = "SELECT ';', \"A;\", E'\\';', $t$;$$$t$ /* ; /* ; */ ; */ -- ;\n;";
    assertEquals(List.of(first, " select '\\';"), texts(first + "; select '\\';"));
  }

  @Test
  void aPositionCountsCodePoints() {
    assertEquals(11, Source.split("select '😀';x").getLast().charactersBefore());
  }

  @Test
  void anUnclosedCommentIsLeftForTheParserToRefuse() {
    assertEquals(List.of("select 1;", " /* ;"), texts("select 1; /* ;"));
    assertEquals(List.of("select 1;"), texts("select 1; /* ; */"));
    assertEquals(1, texts(";;").size());
  }

  @Test
  void theLimitOfTokensAppliesToTheWholeScript() {
    assertEquals(
        "54000", assertThrows(SqlError.class, () -> Source.split("a;".repeat(500_001))).state());
  }
}
