package meridian.sql.syntax;

import java.util.List;
import java.util.Set;

/// Refuses, by name, the features of PostgreSQL that Meridian does not have.
final class UnsupportedFeatures {
  static final String MANUAL = "see docs/sql/differences.md";
  private static final Set<String> OBJECTS =
      Token.words(
          """
      LANGUAGE RULE POLICY PUBLICATION SUBSCRIPTION TABLESPACE COLLATION
      STATISTICS SERVER OPERATOR CAST DATABASE AGGREGATE SYSTEM
      """);

  private UnsupportedFeatures() {}

  /// Checks the kind of object that follows CREATE, ALTER or DROP.
  static void checkObject(String verb, Tokens in) {
    int at = in.offset();
    String object =
        in.peek().isAny(OBJECTS)
            ? in.peek().key()
            : in.takeAny(
                "CONSTRAINT TRIGGER",
                "EVENT TRIGGER",
                "TEXT SEARCH",
                "FOREIGN TABLE",
                "RECURSIVE VIEW",
                "DEFAULT PRIVILEGES");
    if (!object.isEmpty()) {
      throw SqlError.unsupported(verb + " " + object, MANUAL).at(at);
    }
  }

  static void checkTableClause(Tokens in) {

    for (String clause :
        List.of(
            "INHERITS",
            "ENABLE ROW LEVEL SECURITY",
            "FORCE ROW LEVEL SECURITY",
            "REPLICA IDENTITY",
            "TABLESPACE")) {
      in.refuse(clause, MANUAL);
    }
  }
}
