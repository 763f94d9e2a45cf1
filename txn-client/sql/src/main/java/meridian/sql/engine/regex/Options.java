package meridian.sql.engine.regex;

import java.util.Optional;
import meridian.sql.syntax.SqlError;

/// The flags of a function such as `regexp_replace`, or the options at the start of a pattern.
///
/// @param stopsAtNewline whether `.` and `[^x]` do not match a newline
/// @param anchorsAtNewline whether `^` and `$` match at newlines too
/// @param isExpanded whether the pattern can have blanks and comments
/// @param isLiteral whether no character of the pattern is special
public record Options(
    boolean ignoresCase,
    boolean stopsAtNewline,
    boolean anchorsAtNewline,
    boolean isExpanded,
    boolean isLiteral,
    Alphabet alphabet) {
  public Options(Alphabet alphabet) {
    this(false, false, false, false, false, alphabet);
  }

  /// Applies one flag, or returns nothing if there is no such flag.
  public Optional<Options> with(int flag) {
    if (flag == 'b' || flag == 'e') {
      throw SqlError.unsupported(
          "the flag " + (char) flag + " of a regular expression",
          "use the default, advanced syntax");
    }
    if ("cimnpqstwx".indexOf(flag) < 0) {
      return Optional.empty();
    }
    return Optional.of(
        new Options(
            change(ignoresCase, flag, "i", "c"),
            change(stopsAtNewline, flag, "mnp", "sw"),
            change(anchorsAtNewline, flag, "mnw", "sp"),
            change(isExpanded, flag, "x", "t"),
            change(isLiteral, flag, "q", ""),
            alphabet));
  }

  private static boolean change(boolean old, int flag, String on, String off) {
    return on.indexOf(flag) >= 0 || (old && off.indexOf(flag) < 0);
  }
}
