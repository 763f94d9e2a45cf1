package meridian.sql.syntax;

import java.util.Locale;
import java.util.Set;

/// The places in which PostgreSQL 15 accepts a keyword as a name.
final class Keywords {
  private static final Set<String> RESERVED =
      Token.words(
          """
      ALL ANALYSE ANALYZE AND ANY ARRAY AS ASC ASYMMETRIC BOTH CASE CAST CHECK COLLATE COLUMN
      CONSTRAINT CREATE CURRENT_CATALOG CURRENT_DATE CURRENT_ROLE CURRENT_TIME CURRENT_TIMESTAMP
      CURRENT_USER DEFAULT DEFERRABLE DESC DISTINCT DO ELSE END EXCEPT FALSE FETCH FOR FOREIGN FROM
      GRANT GROUP HAVING IN INITIALLY INTERSECT INTO LATERAL LEADING LIMIT LOCALTIME LOCALTIMESTAMP
      NOT NULL OFFSET ON ONLY OR ORDER PLACING PRIMARY REFERENCES RETURNING SELECT SESSION_USER SOME
      SYMMETRIC TABLE THEN TO TRAILING TRUE UNION UNIQUE USER USING VARIADIC WHEN WHERE WINDOW WITH
      """);

  /// These can name functions and types, but no columns.
  private static final Set<String> NOT_COLUMNS =
      Token.words(
          """
      AUTHORIZATION BINARY COLLATION CONCURRENTLY CROSS CURRENT_SCHEMA FREEZE FULL ILIKE INNER IS
      ISNULL JOIN LEFT LIKE NATURAL NOTNULL OUTER OVERLAPS RIGHT SIMILAR TABLESAMPLE VERBOSE
      """);

  /// These can name columns, but no functions or types.
  private static final Set<String> NOT_FUNCTIONS =
      Token.words(
          """
      BETWEEN BIGINT BIT BOOLEAN CHAR CHARACTER COALESCE DEC DECIMAL EXISTS EXTRACT FLOAT GREATEST
      GROUPING INOUT INT INTEGER INTERVAL LEAST NATIONAL NCHAR NONE NORMALIZE NULLIF NUMERIC OUT
      OVERLAY POSITION PRECISION REAL ROW SETOF SMALLINT SUBSTRING TIME TIMESTAMP TREAT TRIM VALUES
      VARCHAR XMLATTRIBUTES XMLCONCAT XMLELEMENT XMLEXISTS XMLFOREST XMLNAMESPACES XMLPARSE XMLPI
      XMLROOT XMLSERIALIZE XMLTABLE
      """);

  /// These need AS to name a result column.
  private static final Set<String> NOT_LABELS =
      Token.words(
          """
      ARRAY AS CHAR CHARACTER CREATE DAY EXCEPT FETCH FILTER FOR FROM GRANT GROUP HAVING HOUR
      INTERSECT INTO ISNULL LIMIT MINUTE MONTH NOTNULL OFFSET ON ORDER OVER OVERLAPS PRECISION
      RETURNING SECOND TO UNION VARYING WHERE WINDOW WITH WITHIN WITHOUT YEAR
      """);

  private Keywords() {}

  static boolean isColumnName(Token token) {
    return token.isName() && !token.isAny(RESERVED) && !token.isAny(NOT_COLUMNS);
  }

  static boolean isFunctionName(Token token) {
    return token.isName() && !token.isAny(RESERVED) && !token.isAny(NOT_FUNCTIONS);
  }

  static boolean isBareLabel(Token token) {
    return token.isName() && !token.isAny(NOT_LABELS);
  }

  /// Whether a name needs quotes in some place.
  static boolean isRestricted(String name) {
    String key = name.toUpperCase(Locale.ROOT);
    return RESERVED.contains(key) || NOT_COLUMNS.contains(key) || NOT_FUNCTIONS.contains(key);
  }
}
