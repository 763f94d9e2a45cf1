package meridian.sql.engine.time;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// The English words that can stand in a date or time.
final class Words {
  static final List<String> MONTHS =
      List.of(
          "January February March April May June July August September October November December"
              .split(" "));

  static final List<String> WEEKDAYS =
      List.of("Sunday Monday Tuesday Wednesday Thursday Friday Saturday".split(" "));

  /// Labels of single fields, as in `y2001m02d04`, which PostgreSQL accepts up to release 15.
  static final Set<String> LABELS =
      Set.of("y", "m", "d", "h", "mm", "s", "dow", "doy", "isodow", "isoyear");

  private static final Set<String> OTHERS =
      Set.of(
          "ad allballs am at bc dst epoch infinity j jd julian now on pm t today tomorrow yesterday"
              .split(" "));

  private static final Map<String, Integer> MONTH_NUMBERS = numbers(MONTHS, Map.of("sept", 9));

  private static final Map<String, Integer> WEEKDAY_NUMBERS =
      numbers(WEEKDAYS, Map.of("tues", 3, "weds", 4, "thur", 5, "thurs", 5));

  private Words() {}

  /// Returns the number of a month, or 0 for another word.
  static int month(String word) {
    return MONTH_NUMBERS.getOrDefault(word, 0);
  }

  static boolean isWeekday(String word) {
    return WEEKDAY_NUMBERS.containsKey(word);
  }

  static boolean isKeyword(String word) {
    return OTHERS.contains(word) || month(word) > 0 || isWeekday(word) || LABELS.contains(word);
  }

  private static Map<String, Integer> numbers(List<String> names, Map<String, Integer> irregular) {
    var numbers = new HashMap<>(irregular);
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i).toLowerCase(Locale.ROOT);
      numbers.put(name, i + 1);
      numbers.put(name.substring(0, 3), i + 1);
    }
    return Map.copyOf(numbers);
  }
}
