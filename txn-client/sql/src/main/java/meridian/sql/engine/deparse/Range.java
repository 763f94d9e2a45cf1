package meridian.sql.engine.deparse;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.syntax.Identifiers;
import org.jspecify.annotations.Nullable;

/// An item of FROM, under the names with which it is printed.
final class Range {
  /// One of its columns, its whole row, or VALUE in the check of a domain.
  record Place(Range range, int column) {
    static final int WHOLE_ROW = -1;
    static final int DOMAIN_VALUE = -2;

    String name() {
      return range.columns().get(column);
    }
  }

  final String name;

  /// The names that its columns have without a list of aliases.
  private Supplier<List<String>> ownNames = List::of;

  private Supplier<List<String>> wantedNames = List::of;

  /// The columns that get their names before the others.
  private List<Integer> preferred = List.of();

  /// The columns that USING names. They get their names first.
  private final Map<Integer, String> joined = new HashMap<>();

  /// The names in the USING clauses above it, which its other columns must avoid.
  private final Set<String> reserved = new HashSet<>();

  private @Nullable List<String> columns;

  Range(String name) {
    this.name = name;
  }

  /// Appends a number to a name if that is needed to make it distinct, and takes the result.
  static String distinct(String name, Set<String> taken) {
    String candidate = name;
    for (int number = 1; !taken.add(candidate); number++) {
      String suffix = "_" + number;
      String stem = name;
      while (!Identifiers.truncated(stem + suffix).equals(stem + suffix)) {
        stem = stem.substring(0, stem.offsetByCodePoints(stem.length(), -1));
      }
      candidate = stem + suffix;
    }
    return candidate;
  }

  void setColumns(List<String> own, List<String> wanted) {
    ownNames = () -> own;
    wantedNames = () -> wanted;
  }

  /// Gives it the columns of a join, whose names are not final yet.
  ///
  /// @param old the positions of those that the join had when it was written
  void setColumns(Supplier<List<String>> own, Map<Integer, String> aliases, List<Integer> old) {
    ownNames = own;
    preferred = old;
    wantedNames =
        () -> {
          var wanted = new ArrayList<>(own.get());
          old.stream().filter(aliases::containsKey).forEach(i -> wanted.set(i, aliases.get(i)));
          return wanted;
        };
  }

  Optional<String> joinedName(int column) {
    return Optional.ofNullable(joined.get(column));
  }

  void join(int column, String as) {
    joined.put(column, as);
  }

  void reserve(Set<String> names) {
    reserved.addAll(names);
  }

  /// Returns the distinct names of its columns. They are final once this has been called.
  List<String> columns() {
    if (columns == null) {
      var taken = new HashSet<>(reserved);
      taken.addAll(joined.values());
      var named = new ArrayList<>(wantedNames.get());
      Stream.concat(preferred.stream(), IntStream.range(0, named.size()).boxed())
          .distinct()
          .forEach(i -> named.set(i, joinedName(i).orElseGet(() -> distinct(named.get(i), taken))));
      columns = named;
    }
    return columns;
  }

  boolean needsAliases() {
    return !columns().equals(ownNames.get());
  }
}
