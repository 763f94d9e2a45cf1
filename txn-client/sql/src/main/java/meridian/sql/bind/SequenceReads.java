package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;

/// Refuses a gateway's INSERT whose `currval` or `lastval` would miss the new row's own number.
/// PostgreSQL computes a row in the order of the table's columns. H2 computes the listed values as
/// written, and then the defaults.
final class SequenceReads {
  private final Binder binder;

  /// One test for each call so far: whether it may read the sequence with a stored name.
  private final List<Predicate<String>> calls = new ArrayList<>();

  /// The stored names of the sequences in calls of `nextval`.
  private final List<String> advanced = new ArrayList<>();

  SequenceReads(Binder binder) {
    this.binder = binder;
  }

  void note(String function, List<Typed> arguments) {
    if (binder.isGateway() && Set.of("currval", "lastval", "nextval").contains(function)) {
      Optional<String> name =
          arguments.stream().findFirst().flatMap(Typed::literal).map(binder::relationIn);
      if (function.equals("nextval")) {
        name.ifPresent(advanced::add);
      } else {
        calls.add(sequence -> name.map(sequence::equalsIgnoreCase).orElse(true));
      }
    }
  }

  /// Checks an INSERT whose values have been bound.
  void check(Statement.Insert insert, List<String> table, List<Environment.Column> columns) {
    if (calls.isEmpty()) {
      return;
    }
    List<String> all = columns.stream().map(one -> one.name().toLowerCase(Locale.ROOT)).toList();
    List<String> listed =
        insert.columns().isEmpty()
            ? all
            : insert.columns().stream()
                .map(one -> one.parts().getLast().toLowerCase(Locale.ROOT))
                .toList();
    if (!listed.equals(all.stream().filter(listed::contains).toList())
        && calls.stream().anyMatch(call -> advanced.stream().anyMatch(call))) {
      throw SqlError.unsupported(
          "currval or lastval beside nextval in this INSERT",
          "list the columns in the table's order");
    }
    boolean hasQuery = insert.source().filter(rows -> !(rows instanceof Query.Values)).isPresent();
    for (String column : all) {
      int position = listed.indexOf(column);
      boolean isDefault =
          position < 0
              || (insert.source().orElse(null) instanceof Query.Values values
                  && values.rows().stream()
                      .anyMatch(
                          row ->
                              position < row.size() && row.get(position) instanceof Expr.Default));
      List<String> computedEarlier = isDefault ? listed : listed.subList(0, position);
      boolean isLate =
          (isDefault && hasQuery)
              || computedEarlier.stream()
                  .anyMatch(other -> all.indexOf(other) > all.indexOf(column));
      if (isLate
          && calls.stream()
              .anyMatch(call -> binder.environment.names().drawsFrom(table, column, call))) {
        throw SqlError.unsupported(
            "currval or lastval in an INSERT that generates " + column + " from the same sequence",
            "list that column first with nextval, or use RETURNING");
      }
    }
  }
}
