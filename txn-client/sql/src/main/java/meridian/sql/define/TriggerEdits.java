package meridian.sql.define;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.Fragment;
import meridian.sql.syntax.Identifiers;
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
      case RoutineAction.CommentOnTrigger(String name, String text) ->
          catalog.with(require(name).with(require(name).isEnabled(), text));
      case RoutineAction.EnableTrigger(Optional<String> name, boolean isEnabled) -> {
        Catalog next = catalog;
        for (Definition.Trigger one : name.map(this::require).map(List::of).orElseGet(this::all)) {
          next = next.with(one.with(isEnabled, one.comment()));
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
    return catalog.with(
        new Definition.Trigger(
            old.map(Definition::number).orElse(catalog.numberLast() + 1),
            table.name(),
            function.number(),
            source,
            true,
            old.map(Definition.Trigger::comment).orElse("")));
  }

  private static void checkCondition(String condition, TriggerSource source) {
    if (Lexer.tokens(condition, Profile.GATEWAY).stream().anyMatch(token -> token.is("SELECT"))) {
      throw SqlError.unsupported("a subquery in a trigger's WHEN", "test it in the function");
    }
    for (Fragment.Reference reference : Fragment.ofExpression(condition).references()) {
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
        .flatMap(text -> Fragment.ofExpression(text).references().stream())
        .flatMap(reference -> reference.parts().stream().skip(1))
        .toList();
  }

  /// Adapts all triggers to the tables and columns that a statement has renamed or dropped.
  Catalog followingTables() {
    Catalog next = catalog;
    for (Definition.Trigger trigger : catalog.all(Definition.Trigger.class)) {
      // A table keeps its name if it gets a new number, and its number if it gets a new name.
      Optional<Definition.Trigger> kept =
          catalog
              .table(trigger.table())
              .or(
                  () ->
                      change
                          .before()
                          .table(trigger.table())
                          .flatMap(old -> catalog.table(old.number())))
              .flatMap(table -> following(trigger, table));
      if (!kept.equals(Optional.of(trigger))) {
        next = kept.isPresent() ? next.with(kept.get()) : next.without(List.of(trigger.number()));
      }
    }
    return next;
  }

  private Optional<Definition.Trigger> following(
      Definition.Trigger trigger, TableDefinition table) {
    TriggerSource source = trigger.source();
    if (!trigger.table().equalsIgnoreCase(change.subject())) {
      return Optional.of(trigger.on(table.name(), source));
    }
    boolean cascades = false;
    for (SchemaAction action : change.bound().statement().actions()) {
      cascades |= action instanceof SchemaAction.DropColumn drop && drop.cascades();
      if (action instanceof SchemaAction.RenameColumn(String from, String to)) {
        source = source.when(source.condition().map(text -> renamed(text, from, to)));
      }
    }
    for (String column : columns(source)) {
      if (table.columnNamed(column).isEmpty()) {
        FunctionEdits.requireCascade(cascades, described(trigger), "column " + column);
        return Optional.empty();
      }
    }
    return Optional.of(trigger.on(table.name(), source));
  }

  private static String renamed(String condition, String from, String to) {
    Fragment fragment = Fragment.ofExpression(condition);
    var text = new StringBuilder(fragment.sql());
    for (Fragment.Reference reference : fragment.references().reversed()) {
      List<String> parts = reference.parts();
      if (parts.size() == 2 && parts.getLast().equalsIgnoreCase(from)) {
        text.replace(
            reference.start(),
            reference.end(),
            parts.getFirst() + "." + Identifiers.quotedIfNeeded(to));
      }
    }
    return new Fragment(text.toString()).expression();
  }
}
