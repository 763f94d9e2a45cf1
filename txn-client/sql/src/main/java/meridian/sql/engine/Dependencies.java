package meridian.sql.engine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.FunctionTable;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.engine.tree.Change;
import meridian.sql.engine.tree.Command;
import meridian.sql.engine.tree.NamedQuery;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.ObjectNameType;

/// What a statement reads and calls, at any depth.
final class Dependencies {
  /// The volatile functions that change nothing, so that a query may repeat them.
  static final Set<String> HARMLESS =
      Set.of(
          "random",
          "clock_timestamp",
          "timeofday",
          "gen_random_uuid",
          "uuid_generate_v4",
          "uuidv4",
          "uuidv7",
          "random_normal",
          "array_shuffle",
          "array_sample");

  /// Those, and the one that only draws a value.
  static final Set<String> DRAWS =
      Stream.concat(HARMLESS.stream(), Stream.of("nextval"))
          .collect(Collectors.toUnmodifiableSet());

  final Set<KeyValueTable> tables = new LinkedHashSet<>();
  final List<Relation.Scan> scans = new ArrayList<>();

  /// Whether it relies on definitions that the stamps of its tables do not cover.
  boolean readsCatalog;

  /// Its outermost queries, and those in WITH.
  final List<Relation> roots = new ArrayList<>();

  /// Whether a LIMIT may stop a scan.
  boolean endsEarly;

  /// Whether it may change anything, apart from locking rows.
  boolean hasEffects;

  boolean locksRows;

  boolean hasWindows;

  final Set<Overload> routines = new LinkedHashSet<>();

  /// The names of the volatile functions that it calls.
  final Set<String> volatiles = new HashSet<>();

  private final Set<NamedQuery> visited = new HashSet<>();

  Dependencies(Command command) {
    command.forEach(roots::add);
    command.forEach(this::add);
    for (Change change : command.allChanges()) {
      hasEffects = true;
      tables.add((KeyValueTable) change.table());
      TableDescription.Rules rules = change.table().description().rules().get();
      rules.checks().forEach(check -> add(check.condition()));
      rules.generated().values().forEach(this::add);
    }
  }

  /// Whether it uses a temporary table with a type of the user, whose changes cannot stamp that
  /// table.
  boolean hasUnstampedTypes() {
    return tables.stream()
        .map(table -> table.description().definition())
        .filter(TableDefinition::isTemporary)
        .flatMap(table -> table.columns().stream())
        .anyMatch(column -> column.declared().userType().isPresent());
  }

  /// Whether it calls a volatile function of the user, directly or through stable ones.
  boolean callsVolatileRoutine(Context context) {
    var seen = new HashSet<List<String>>();
    for (var pending = new ArrayDeque<>(routines); !pending.isEmpty(); ) {
      Overload function = pending.removeFirst();
      if (function.body() instanceof Body.UserDefined body) {
        if (function.volatility() == Overload.Volatility.VOLATILE) {
          return true;
        }
        body.calledNames().stream()
            .filter(seen::add)
            .forEach(name -> pending.addAll(((StorageContext) context).catalog().functions(name)));
      }
    }
    return false;
  }

  private void add(Relation relation) {
    switch (relation) {
      case Relation.Scan scan -> {
        scans.add(scan);
        if (scan.table() instanceof KeyValueTable stored) {
          tables.add(stored);
          readsCatalog |= stored.isPartitioned(); // No stamp tells that it has other partitions.
        } else {
          readsCatalog = true;
        }
      }
      case Relation.Lock _ -> locksRows = true;
      case Relation.Window _ -> hasWindows = true;
      case Relation.Shared(_, var query) when visited.add(query) -> {
        roots.add(query.rows());
        add(query.rows());
      }
      case Relation.Limit limit -> endsEarly |= !(limit.input() instanceof Relation.Sort);
      default -> {}
    }
    relation.forEach(this::add, this::add);
  }

  private void add(Scalar scalar) {
    readsCatalog |=
        (scalar.type() instanceof ArrayType array ? array.element() : scalar.type())
                instanceof ObjectNameType
            || (scalar instanceof Scalar.Call call && FunctionTable.isOfSystem(call.function()));
    if (scalar instanceof Scalar.Subquery subquery) {
      add(subquery.rows());
    } else if (scalar instanceof Scalar.Call(var function, _, _, _)) {
      boolean isRoutine = function.body() instanceof Body.UserDefined;
      boolean isVolatile = function.volatility() == Overload.Volatility.VOLATILE;
      readsCatalog |= isRoutine;
      if (isRoutine) {
        routines.add(function);
      }
      if (isVolatile) {
        volatiles.add(function.name());
      }
      hasEffects |= isVolatile && (isRoutine || !HARMLESS.contains(function.name()));
    }
    scalar.operands().forEach(this::add);
  }
}
