package meridian.sql.engine.time;

/// English ordinal numbers.
public final class Ordinals {
  private Ordinals() {}

  /// Returns `st`, `nd`, `rd` or `th` for a number that is not negative.
  public static String suffix(long number) {
    return switch (number / 10 % 10 == 1 ? 0 : (int) (number % 10)) {
      case 1 -> "st";
      case 2 -> "nd";
      case 3 -> "rd";
      default -> "th";
    };
  }
}
