package meridian.sql.dialect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OldDumpTest {
  @Test
  void theLayoutDecidesIfNoNameHasTwoSpellings() {
    for (String sql :
        List.of(
            "CREATE FORCE VIEW \"a b\"(y) AS\r\nSELECT DISTINCT\r\n    EXTRACT(YEAR FROM \"d\")\r\nFROM \"t\"",
            "CREATE TABLE t(\n  y INTEGER DEFAULT EXTRACT(YEAR FROM CURRENT_DATE) / 10\n)",
            "CREATE TABLE t(\n  \"day\" DATE,\n  CHECK (EXTRACT(YEAR FROM \"day\") > 1)\n)")) {
      assertTrue(OldDump.read(sql).orElseThrow().sql().contains("YEAR("), sql);
    }
  }

  @Test
  void otherGeneratorsAndLaterDumpsAreLeftAlone() {
    for (String sql :
        List.of(
            "CREATE TABLE \"t\" (\"d\" date, CHECK (EXTRACT(YEAR FROM \"d\") / 2 = 1))",
            "CREATE TABLE t(\n  \"Born\" DATE,\n  CHECK (EXTRACT(YEAR FROM \"Born\") / 2 = 1)\n)",
            "CREATE TABLE t(\n  d DATE,\n  CHECK (EXTRACT(YEAR FROM d) / 2 = 1)\n)",
            "CREATE TABLE T(\n  D DATE,\n  CHECK (EXTRACT(YEAR FROM D) / 2 = 1)\n)",
            "CREATE VIEW \"v\"(\"e\") AS SELECT \"j\"[1] AS \"e\" FROM \"t\"",
            "CREATE VIEW public.v AS\n SELECT \"J\"[1] AS \"E\"\n   FROM public.t",
            "CREATE VIEW v(e) AS\nSELECT\n    \"j\"[ORDINAL(1)] AS \"e\"\nFROM \"t\"",
            "CREATE TABLE t(")) {
      assertEquals(Optional.empty(), OldDump.read(sql), sql);
    }
  }

  @Test
  void anAmbiguousStatementIsUnchangedAndHasAWarning() {
    for (String sql :
        List.of(
            "CREATE VIEW v(s) AS\nSELECT EXTRACT(SECOND FROM \"createdAt\") FROM \"User\"",
            "CREATE VIEW v (id, s) AS SELECT \"id\", EXTRACT(SECOND FROM \"d\") FROM \"t\"",
            "CREATE TABLE t (d DATE, CHECK (EXTRACT(MONTH FROM \"d\") / 2 = 1))",
            "CREATE VIEW v(e) AS select \"j\"[1] as \"e\" from \"t\"",
            "CREATE TABLE t(\n  d DATE,\n  g REAL GENERATED ALWAYS AS (EXTRACT(YEAR FROM \"d\") / 2) STORED\n)")) {
      assertEquals(sql, OldDump.read(sql).orElseThrow().sql());
    }
  }
}
