package meridian.sql.engine;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.regex.Pattern;

/// A reason for which `docs/sql/differences.md` lets an answer differ from PostgreSQL's. Each
/// covers only one kind of difference.
enum Excuse {
  /// The rows tie in their `ORDER BY`.
  TIES,
  /// The values depend on the order of unsorted rows.
  ROW_ORDER,
  /// The values come from a clock, a random generator, or a reserved block of a sequence.
  VOLATILE,
  /// The last digit of a floating-point number depends on PostgreSQL's C library.
  LAST_DIGIT,
  /// The statement has several faults, and the plan decides which it meets first.
  EITHER_ERROR,
  /// Whether it fails depends on the order of its rows, or on the expressions that its plan
  /// evaluates. Both systems undo such a statement, so that they keep equal data.
  EVALUATION,
  /// The rows describe Meridian's own storage, plans or internal objects.
  STORAGE,
  /// It names a constraint that only implements a foreign key in PostgreSQL.
  INTERNAL_NAME,
  /// It has the syntax of a later release of PostgreSQL.
  LATER_RELEASE;

  private static final Pattern FRACTION = Pattern.compile("\\d+\\.\\d+");

  boolean covers(Outcome expected, Outcome actual) {
    boolean hasSameColumns = expected.header().equals(actual.header());
    return switch (this) {
      case TIES -> expected.sorted().agreesWith(actual.sorted());
      case ROW_ORDER, VOLATILE -> hasSameColumns && expected.rows().size() == actual.rows().size();
      case LAST_DIGIT -> hasSameColumns && rounded(expected).equals(rounded(actual));
      case EITHER_ERROR -> expected.isError() && actual.isError() && !actual.isDefect();
      case EVALUATION -> !actual.isDefect() && (expected.isError() || actual.isError());
      case INTERNAL_NAME -> expected.isError() && actual.header().equals("ERROR 42704");
      case LATER_RELEASE -> expected.header().equals("ERROR 42601") && !actual.isError();
      case STORAGE -> hasSameColumns;
    };
  }

  private static List<String> rounded(Outcome outcome) {
    return outcome.rows().stream()
        .map(
            row ->
                FRACTION
                    .matcher(row)
                    .replaceAll(
                        number ->
                            new BigDecimal(number.group(), new MathContext(14))
                                .stripTrailingZeros()
                                .toPlainString()))
        .sorted()
        .toList();
  }
}
