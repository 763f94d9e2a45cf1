package meridian.shell.sql;

import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Recognizes the statements of a dump that affect neither the stored rows nor their placement. The
/// shell tries each, and skips it with a notice if Meridian refuses it.
final class OptionalStatements {
  /// The errors that concern the statement, rather than the cluster or the transaction.
  private static final Pattern REFUSALS = Pattern.compile("(0A|0L|22|25|3D|3F|42|55)...");

  /// The errors of an index whose method, collation or expression Meridian lacks.
  private static final Pattern INDEX_REFUSALS = Pattern.compile("0A000|42883|42P17|42804");

  private static final Set<String> SETTINGS =
      Token.words(
          """
          TRANSACTION_TIMEOUT DEFAULT_WITH_OIDS DEFAULT_TOAST_COMPRESSION ESCAPE_STRING_WARNING
          DEFAULT_TABLE_ACCESS_METHOD
          """);

  private OptionalStatements() {}

  /// Returns a test for the errors after which a statement may be skipped, if there are any.
  ///
  /// @param in its tokens, none of which has been read
  /// @param isOfPgDump whether its rights are those of another cluster's users
  static Optional<Predicate<SqlError>> of(Tokens in, boolean isOfPgDump) {
    if (in.is("CREATE", "INDEX")) {
      return Optional.of(error -> INDEX_REFUSALS.matcher(error.state()).matches());
    }
    return (isOfPgDump && concernsRights(in)) || isTuning(in)
        ? Optional.of(error -> REFUSALS.matcher(error.state()).matches())
        : Optional.empty();
  }

  static boolean concernsRights(Tokens in) {
    return in.is("GRANT")
        || in.is("REVOKE")
        || in.is("ALTER", "DEFAULT", "PRIVILEGES")
        || in.is("SET", "SESSION", "AUTHORIZATION")
        || in.is("RESET", "SESSION", "AUTHORIZATION");
  }

  private static boolean isTuning(Tokens in) {
    if (in.is("ALTER") && !in.peek(1).is("STATISTICS")) {
      return hasOnlyTuningAction(in);
    }
    return (in.is("SET") && in.peek(1).isAny(SETTINGS))
        || !in.takeAny(
                "COMMENT ON",
                "CREATE STATISTICS",
                "ALTER STATISTICS",
                "DROP STATISTICS",
                "CREATE EXTENSION IF NOT EXISTS PLPGSQL",
                "VACUUM",
                "ANALYZE")
            .isEmpty();
  }

  /// A comma separates several actions, of which another could matter.
  private static boolean hasOnlyTuningAction(Tokens in) {
    boolean isTuning = false;
    for (; !in.isAtEnd() && !in.is(","); in.skip()) {
      isTuning |=
          (in.is("OWNER", "TO") && !in.peek(-1).is("RENAME") && !in.peek(-1).is("COLUMN"))
              || in.is("REPLICA", "IDENTITY")
              || in.is("SET", "STATISTICS");
    }
    return isTuning && in.isAtEnd();
  }
}
