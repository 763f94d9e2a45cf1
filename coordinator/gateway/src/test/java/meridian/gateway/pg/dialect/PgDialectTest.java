package meridian.gateway.pg.dialect;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlTree;
import org.junit.jupiter.api.Test;

class PgDialectTest {
  private static final List<String> PIECES =
      List.of(
          ("select ,create table ,create index ,drop view ,truncate ,alter table ,from ,as ,cast,case ,else ,end ,collate ,operator,with ,distinct ,on ,over ,"
                  + "public,current_setting,nextval,returning ,a,é,😀,e,u&,x,1,1e,.,',','a',\",\"b\",$,$1,$$,\\,--,/*,*/,\n, ,;,(,),(),(a),[],[,],::,:,-,*,/,<,~,?,`")
              .split(","));

  private static void assertRefused(String text, String state, String named) {
    SQLException error = assertThrows(SQLException.class, () -> WrittenStatement.parse(text));
    assertEquals(state, error.getSQLState(), error.getMessage());
    assertTrue(String.valueOf(error.getMessage()).contains(named), error.getMessage());
  }

  /// Returns the nodes without their positions and spelling.
  private static List<?> meaning(List<Node> level) {
    return level.stream()
        .map(node -> List.of(node.kind(), node.text(), meaning(node.children())))
        .toList();
  }

  @Test
  void semicolonsInQuotesAndCommentsDoNotEndAStatement() throws SQLException {
    assertEquals(
        List.of("SELECT ';', \"A;\", E'\\';', $t$;$$$t$", "select '\\'"),
        WrittenStatement.parse(
                "SELECT ';', \"A;\", E'\\';', $t$;$$$t$ /* ; /* ; */ ; */ -- ;\n;; select '\\';")
            .stream()
            .map(SqlTree::text)
            .toList());
  }

  @Test
  void aCommentMayFollowAnOperatorDirectly() throws SQLException {
    assertEquals(
        meaning(WrittenStatement.parse("select 5 # 3").getFirst()),
        meaning(WrittenStatement.parse("select 5#--c\n3").getFirst()));
  }

  @Test
  void malformedAndOversizedTextsAreRefused() {
    for (String open : List.of("'", "\"", "/*", "$a$", "e'\\")) {
      assertRefused("select " + open, "42601", "unterminated");
    }
    assertRefused("select (1]", "42601", "]");
    assertRefused("select 0x10", "42601", "junk");
    assertRefused("select $65536", "42P02", "65535");
    assertRefused("select " + "(".repeat(201), "54001", "200");
    assertRefused("select " + ",".repeat(1_000_001), "54000", "tokens");
  }

  @Test
  void randomTextsAreRefusedOrSurvivePrinting() {
    var random = new Random(Long.getLong("meridian.fuzz.seed", 1));
    for (int i = 0; i < 30_000; i++) {
      String text =
          PIECES.get(random.nextInt(6))
              + random
                  .ints(random.nextInt(9), 0, PIECES.size() + 3)
                  .mapToObj(piece -> piece < PIECES.size() ? PIECES.get(piece) : ",")
                  .collect(Collectors.joining());
      assertDoesNotThrow(() -> fuzz(text), text);
    }
  }

  private static void fuzz(String text) {
    try {
      for (List<Node> statement : WrittenStatement.parse(text)) {
        assertEquals(
            List.of(meaning(statement)),
            assertDoesNotThrow(() -> WrittenStatement.parse(SqlTree.text(statement))).stream()
                .map(PgDialectTest::meaning)
                .toList());
        UnsupportedFeatures.checkCommand(statement);
      }
    } catch (SQLException refused) {
      assertTrue(refused.getSQLState().matches("(42|22|0A)..."), refused.toString());
    }
  }
}
