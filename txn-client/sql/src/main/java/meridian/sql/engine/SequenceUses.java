package meridian.sql.engine;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.engine.tree.NamedQuery;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.SequenceBody;
import meridian.sql.engine.types.Context;

/// Finds the calls of a query that may use a sequence, directly or through a function of the user.
record SequenceUses(Context context) {
  static final Set<String> READS = Set.of("currval", "lastval");
  private static final Set<String> DRAWS = Set.of("nextval", "setval");

  /// The calls of one function within one operator.
  ///
  /// @param sequence empty if it may be any
  /// @param mayDraw whether they may change the session's value of the sequence
  /// @param isMovable whether PostgreSQL may call the function once for many rows, or in another
  ///   operator
  record Use(
      String function, OptionalLong sequence, boolean mayDraw, boolean isMovable, Place place) {
    /// Whether the order of the two can change their results.
    boolean interferesWith(Use other) {
      return !equals(other)
          && (mayDraw || other.mayDraw)
          && (sequence.isEmpty() || other.sequence.isEmpty() || sequence.equals(other.sequence));
    }
  }

  /// An operator, by a number that is unique in its statement.
  ///
  /// @param isOutermost whether it computes the result's values, rather than an input of them
  /// @param isList whether it is a list of several rows, which PostgreSQL computes as written
  /// @param windows the window operators from the root down to it, which may be the last
  record Place(int operator, boolean isOutermost, boolean isList, List<Integer> windows) {
    boolean isBelow(int window) {
      return operator != window && windows.contains(window);
    }
  }

  Set<Use> of(List<Relation> queries) {
    var search = new Search();
    queries.forEach(query -> search.add(query, true, List.of()));
    return search.found;
  }

  private final class Search {
    final Set<Use> found = new LinkedHashSet<>();
    private final Set<NamedQuery> visited = new HashSet<>();
    private int operators;

    void add(Relation relation, boolean isAtTop, List<Integer> windows) {
      int number = operators++;
      var place =
          new Place(
              number,
              isAtTop
                  && (relation instanceof Relation.Project || relation instanceof Relation.Values),
              relation instanceof Relation.Values values && values.rows().size() > 1,
              relation instanceof Relation.Window
                  ? Relation.concat(windows, List.of(number))
                  : windows);
      if (relation instanceof Relation.Shared(_, var query) && visited.add(query)) {
        add(query.rows(), false, windows);
      }
      relation.forEach(
          input -> add(input, place.isOutermost(), place.windows()), scalar -> add(scalar, place));
    }

    private void add(Scalar scalar, Place place) {
      if (scalar instanceof Scalar.Subquery subquery) {
        add(subquery.rows(), false, place.windows());
      } else if (scalar instanceof Scalar.Call call) {
        Overload function = call.function();
        boolean isRoutine = function.body() instanceof Body.UserDefined;
        boolean isVolatile = function.volatility() == Overload.Volatility.VOLATILE;
        // A volatile function can also draw through the defaults of the rows that it inserts.
        boolean mayDraw =
            isRoutine ? (isVolatile || calls(function, DRAWS)) : DRAWS.contains(function.name());
        if (mayDraw || (isRoutine ? calls(function, READS) : READS.contains(function.name()))) {
          boolean isMovable = !isVolatile && !place.isList();
          found.add(
              new Use(function.name(), SequenceBody.sequenceOf(call), mayDraw, isMovable, place));
        }
      }
      scalar.operands().forEach(operand -> add(operand, place));
    }
  }

  /// Whether the text of a function of the user, or of one that it may call, uses a sequence.
  boolean areIn(Overload routine) {
    return calls(routine, READS) || calls(routine, DRAWS);
  }

  boolean areIn(Definition.Routine function) {
    return calls(function, READS, new HashSet<>()) || calls(function, DRAWS, new HashSet<>());
  }

  private boolean calls(Overload routine, Set<String> names) {
    String name = routine.name().toLowerCase(Locale.ROOT);
    return functions().stream()
        .filter(function -> unqualified(function).equals(name))
        .anyMatch(function -> calls(function, names, new HashSet<>()));
  }

  private boolean calls(Definition.Routine function, Set<String> names, Set<Long> seen) {
    String body = function.source().body().toLowerCase(Locale.ROOT);
    return seen.add(function.number())
        && (names.stream().anyMatch(body::contains)
            || functions().stream()
                .filter(other -> body.contains(unqualified(other)))
                .anyMatch(other -> calls(other, names, seen)));
  }

  private static String unqualified(Definition.Routine function) {
    return function.name().replaceFirst(".*\\.", "").toLowerCase(Locale.ROOT);
  }

  private List<Definition.Routine> functions() {
    Catalog stored = ((StorageContext) context).catalog().stored();
    return new RoutineCatalog(stored).functions();
  }
}
