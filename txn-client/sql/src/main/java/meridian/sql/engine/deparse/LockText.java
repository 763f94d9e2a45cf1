package meridian.sql.engine.deparse;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import meridian.sql.syntax.From;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Query;

/// Prints a locking clause. PostgreSQL has one for each locked item of FROM, with the greatest of
/// its strengths.
record LockText(Namespace names) {
  private static final List<String> STRENGTHS =
      List.of("KEY SHARE", "SHARE", "NO KEY UPDATE", "UPDATE");

  /// @param name as it was written
  private record Item(String name, Range range) {}

  Piece of(Query.Lock lock, List<From> from) {
    List<Item> items = from.stream().flatMap(this::lockable).toList();
    var strengths = new LinkedHashMap<Item, Integer>();
    for (Query.Lock.Clause clause : lock.clauses()) {
      Stream<Item> locked =
          clause.tables().isEmpty()
              ? items.stream()
              : clause.tables().stream().map(name -> named(name, items));
      locked.forEach(
          item -> strengths.merge(item, STRENGTHS.indexOf(clause.strength()), Math::max));
    }
    String waiting = lock.sql().replaceFirst(" FOR \\w+", "").stripTrailing();
    var parts = new ArrayList<Piece>();
    strengths.forEach(
        (item, strength) ->
            parts.add(
                Piece.clause(
                    "FOR " + STRENGTHS.get(strength) + " OF",
                    0,
                    Piece.of(Identifiers.quoteIdent(item.range().name), waiting))));
    return Piece.joined("", parts);
  }

  private static Item named(String name, List<Item> items) {
    return items.stream()
        .filter(item -> item.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new Unprintable("a locked item with another name"));
  }

  private Stream<Item> lockable(From written) {
    return switch (written) {
      case From.Table table
          when table.name().size() == 1 && names.withQueries.contains(table.name().getFirst()) ->
          Stream.of();
      case From.Table table -> item(table, table.alias().name().orElse(table.name().getLast()));
      case From.Derived derived -> item(derived, derived.alias().name().orElse(""));
      case From.Functions _ -> Stream.of();
      case From.Join join -> Stream.concat(lockable(join.left()), lockable(join.right()));
      case From.UsingAlias alias -> lockable(alias.join());
      case From.Renamed renamed -> lockable(renamed.join());
    };
  }

  private Stream<Item> item(From written, String name) {
    return Stream.of(new Item(name, Objects.requireNonNull(names.ranges.get(written))));
  }
}
