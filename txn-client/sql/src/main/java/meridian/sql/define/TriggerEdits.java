package meridian.sql.define;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.Fragment;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.RoutineAction;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.TriggerSource;

/// Creates, alters and drops triggers, and keeps them in step with their tables.
record TriggerEdits(DefinitionChange change, Catalog catalog) {
  Catalog apply(RoutineAction action) {
    var functions = new FunctionEdits(change, catalog);
    return switch (action) {
      case RoutineAction.CreateFunction create -> functions.create(create);
      case RoutineAction.AlterFunction alter -> functions.alter(alter);
      case RoutineAction.DropFunction drop -> functions.drop(drop);
      case RoutineAction.CreateTrigger create ->
          create(
              create,
              functions.require(
                  new RoutineAction.Signature(create.function(), Optional.of(List.of()))));
      case RoutineAction.EnableTrigger(Optional<String> name, boolean isEnabled) -> {
        Catalog next = catalog;
        for (Definition.Trigger one : name.map(this::require).map(List::of).orElseGet(this::all)) {
          next = next.with(one.with(one.table(), isEnabled));
        }
        yield next;
      }
      case RoutineAction.DropTrigger(String name) ->
          change.isConditional() && find(name).isEmpty()
              ? catalog
              : catalog.without(List.of(require(name).number()));
    };
  }

  static String described(Definition.Trigger trigger) {
    return "trigger \"" + trigger.name() + "\" on table " + trigger.table();
  }

  private List<Definition.Trigger> all() {
    return new RoutineCatalog(catalog).triggersOf(change.subject());
  }

  private Optional<Definition.Trigger> find(String name) {
    return all().stream().filter(one -> one.name().equalsIgnoreCase(name)).findFirst();
  }

  private Definition.Trigger require(String name) {
    return find(name)
        .orElseThrow(
            () ->
                new SqlError(
                    "42704",
                    "trigger \"%s\" for table \"%s\" does not exist"
                        .formatted(name, change.subject())));
  }

  private Catalog create(RoutineAction.CreateTrigger create, Definition.Routine function) {
    TriggerSource source = create.source();
    TableDefinition table =
        catalog
            .table(change.subject())
            .filter(one -> !one.isMaterializedView())
            .orElseThrow(() -> new SqlError("42809", change.subject() + " is not a table"));
    if (!function.source().isTrigger()) {
      throw new SqlError("42P17", "function " + function.name() + " must return type trigger");
    }
    Optional<Definition.Trigger> old = find(source.name());
    if (old.isPresent() && !create.replaces()) {
      throw new SqlError("42710", described(old.get()) + " already exists");
    }
    source.condition().ifPresent(text -> checkCondition(text, source));
    columns(source).forEach(column -> CatalogNames.column(table, column));
    long number = old.map(Definition::number).orElse(catalog.numberLast() + 1);
    return catalog.with(
        new Definition.Trigger(number, table.name(), function.number(), source, true));
  }

  private static void checkCondition(String condition, TriggerSource source) {
    if (Lexer.tokens(condition, Profile.GATEWAY).stream().anyMatch(token -> token.is("SELECT"))) {
      throw SqlError.unsupported("a subquery in a trigger's WHEN", "test it in the function");
    }
    for (Fragment.Reference reference : new Fragment("SELECT " + condition).references()) {
      String row = reference.parts().getFirst();
      if (!row.matches("old|new") || reference.parts().size() > 2) {
        throw new SqlError("42702", "a trigger's WHEN must qualify " + row + " with OLD or NEW");
      }
      var without = row.equals("old") ? TriggerSource.Event.INSERT : TriggerSource.Event.DELETE;
      if (source.events().contains(without)) {
        throw new SqlError(
            "42P17",
            "%s trigger's WHEN condition cannot reference %s values"
                .formatted(without, row.toUpperCase(Locale.ROOT)));
      }
    }
  }

  /// The columns that a trigger's condition names.
  private static List<String> columns(TriggerSource source) {
    return source.condition().stream()
        .flatMap(text -> new Fragment("SELECT " + text).references().stream())
        .flatMap(reference -> reference.parts().stream().skip(1))
        .toList();
  }

  /// Adapts all triggers to the tables and columns that a statement has renamed or dropped.
  Catalog followingTables() {
    Catalog next = catalog;
    for (Definition.Trigger trigger : catalog.all(Definition.Trigger.class)) {
      // A table keeps its name if it gets a new number, and its number if it gets a new name.
      Optional<TableDefinition> old = change.before().table(trigger.table());
      Optional<TableDefinition> table =
          catalog.table(trigger.table()).or(() -> old.flatMap(one -> catalog.table(one.number())));
      if (table.isEmpty() || losesColumn(trigger, old.orElse(table.get()), table.get())) {
        next = next.without(List.of(trigger.number()));
      } else if (!table.get().name().equals(trigger.table())) {
        next = next.with(trigger.with(table.get().name(), trigger.isEnabled()));
      }
    }
    return next;
  }

  private boolean losesColumn(
      Definition.Trigger trigger, TableDefinition old, TableDefinition table) {
    if (!trigger.table().equalsIgnoreCase(change.subject())) {
      return false;
    }
    for (String column : columns(trigger.source())) {
      Optional<String> type = table.columnNamed(column).map(ColumnDefinition::type);
      for (SchemaAction action : change.actions()) {
        if (type.isEmpty() && action instanceof SchemaAction.DropColumn drop) {
          FunctionEdits.requireCascade(drop.cascades(), described(trigger), "column " + column);
          return true;
        }
      }
      if (!type.equals(old.columnNamed(column).map(ColumnDefinition::type))) {
        throw SqlError.unsupported(
            "renaming a column in a WHEN, or changing its type", "drop " + described(trigger));
      }
    }
    return false;
  }
}
