package meridian.config;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import meridian.model.Key;
import meridian.sql.catalog.SqlKeyLayout;

/// Translates a federation member's rights to SQL tables and sequences into key prefixes, which
/// replicas of every release enforce (rule J3).
///
/// The cluster file names them by number, since it must mean the same without a catalog.
public final class SqlRights {
  /// The smallest index numbers whose encodings have one, two, three and four bytes.
  private static final List<Integer> INDEX_MAGNITUDES = List.of(1, 1 << 8, 1 << 16, 1 << 24);

  private SqlRights() {}

  public static List<Key> read(ConfigSection member) {
    List<Key> prefixes = new ArrayList<>();
    numbers(member, "tables").forEach(table -> prefixes.addAll(ofTable(table)));
    numbers(member, "sequences").forEach(sequence -> prefixes.add(SqlKeyLayout.counter(sequence)));
    return prefixes;
  }

  /// Covers rows, index entries and notes, but not the version of the table's definition. That
  /// shares the table's prefix, and differs from the indexes in the next byte, a type code.
  private static List<Key> ofTable(long table) {
    int length = SqlKeyLayout.table(table).length + 1;
    List<Key> prefixes = new ArrayList<>();
    for (int index : INDEX_MAGNITUDES) {
      prefixes.add(Key.wrap(Arrays.copyOf(SqlKeyLayout.index(table, index).unsafeBytes(), length)));
    }
    prefixes.add(SqlKeyLayout.notesOf(table));
    return prefixes;
  }

  private static SortedSet<Long> numbers(ConfigSection member, String key) {
    SortedSet<Long> numbers = new TreeSet<>();
    for (String text : member.texts(key)) {
      if (text.matches("[1-9][0-9]{0,17}")) {
        numbers.add(Long.valueOf(text));
      } else {
        member.addError(
            key, "expected numbers from `meridian federation tables`, but got '" + text + "'");
      }
    }
    return numbers;
  }
}
