package meridian.sql.engine.session;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.client.RoundTripCounter;
import meridian.model.Key;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.Tablespaces;

/// Says how many wide-area round trips a statement has taken, and why.
final class RoundTripReport {
  private final RoundTripCounter counter = new RoundTripCounter();
  private long totalBefore;

  RoundTripCounter counter() {
    return counter;
  }

  void beginStatement() {
    totalBefore = counter.total();
    var unused = counter.takeCauses();
  }

  String describe(Catalog catalog) {
    List<RoundTripCounter.Cause> causes = counter.takeCauses();
    String count = "wide-area round trips: " + (counter.total() - totalBefore);
    return causes.isEmpty()
        ? count
        : causes.stream()
            .map(cause -> describe(cause, catalog))
            .collect(Collectors.joining(", ", count + " (", ")"));
  }

  private static String describe(RoundTripCounter.Cause cause, Catalog catalog) {
    String subject = subject(cause.crossing().key(), catalog).map(" of "::concat).orElse("");
    String what =
        switch (cause.request()) {
          case READ -> "read" + subject;
          case COMMIT -> "commit" + subject;
          case PROGRAM -> "new sequence values";
        };
    return cause.crossing().trips() == 1 ? what : cause.crossing().trips() + " for " + what;
  }

  private static Optional<String> subject(Key key, Catalog catalog) {
    if (key.startsWith(SqlKeyLayout.catalog(catalog.database()))) {
      return Optional.of("the catalog");
    }
    return SqlKeyLayout.tableOf(key)
        .flatMap(catalog::table)
        .map(
            table ->
                table.placement().isDefault()
                    ? table.name()
                    : table.name()
                        + " in "
                        + new Tablespaces(catalog).name(SqlKeyLayout.tablespaceOf(key)));
  }
}
