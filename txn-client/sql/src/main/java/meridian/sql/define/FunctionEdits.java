package meridian.sql.define;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.catalog.SearchPath;
import meridian.sql.routine.Program;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.FunctionTypes;
import meridian.sql.syntax.RoutineAction;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.TypeName;

/// Creates, alters and drops functions.
record FunctionEdits(DefinitionChange change, Catalog catalog) {
  Catalog create(RoutineAction.CreateFunction create) {
    FunctionSource written = create.source();
    // As a stage of the front end, it turns a stack overflow into an error of the statement.
    SqlError.unchecked(() -> SqlError.checked("", () -> Program.checked(written)));
    var source =
        new FunctionSource(
            written.parameters().stream()
                .map(one -> new FunctionSource.Parameter(one.name(), type(one.type())))
                .toList(),
            type(written.result()),
            written.isSql(),
            written.body(),
            written.volatility(),
            written.isStrict());
    String name = change.names().created(create.name());
    Optional<Definition.Routine> same =
        new RoutineCatalog(catalog)
            .named(name).stream()
                .filter(one -> one.source().types().equals(source.types()))
                .findFirst();
    if (same.isEmpty()) {
      return catalog.with(new Definition.Routine(catalog.numberLast() + 1, name, source, ""));
    }
    Definition.Routine old = same.get();
    if (!create.replaces()) {
      throw new SqlError("42723", "function " + old.signature() + " already exists");
    }
    if (!old.source().result().equals(source.result())) {
      throw new SqlError("42P13", "cannot change return type of existing function: drop it first");
    }
    return catalog.with(new Definition.Routine(old.number(), old.name(), source, old.comment()));
  }

  /// Qualifies the name of a user's type, so that it does not depend on the search path.
  private String type(String written) {
    Optional<String> stored = storedType(written);
    if (stored.isEmpty()
        && catalog.named(path().relation(TypeName.of(written).parts())).isPresent()) {
      throw SqlError.unsupported(
          "the row type " + written + " in a function's signature", "pass its columns, or jsonb");
    }
    return stored.orElseThrow(() -> new SqlError("42704", "type " + written + " does not exist"));
  }

  private Optional<String> storedType(String written) {
    String brackets = written.endsWith("[]") ? "[]" : "";
    return FunctionTypes.isBuiltIn(written)
        ? Optional.of(written)
        : path()
            .userType(TypeName.of(written).parts())
            .map(type -> catalog.qualified(type.name()).sql() + brackets);
  }

  private SearchPath path() {
    return change.names().path().in(catalog);
  }

  private Optional<Definition.Routine> find(RoutineAction.Signature signature) {
    Optional<List<String>> types =
        signature.types().map(all -> all.stream().map(one -> storedType(one).orElse("")).toList());
    List<Definition.Routine> found =
        RoutineCatalog.visible(path(), signature.name()).stream()
            .filter(one -> types.stream().allMatch(one.source().types()::equals))
            .toList();
    if (found.size() > 1) {
      throw new SqlError(
          "42725",
          "function name \"" + signature.name().getLast() + "\" is not unique: list its types");
    }
    return found.stream().findFirst();
  }

  Definition.Routine require(RoutineAction.Signature signature) {
    return find(signature)
        .orElseThrow(
            () ->
                new SqlError(
                    "42883",
                    "function %s(%s) does not exist"
                        .formatted(
                            String.join(".", signature.name()),
                            String.join(", ", signature.types().orElse(List.of())))));
  }

  Catalog alter(RoutineAction.AlterFunction alter) {
    Definition.Routine old = require(alter.function());
    String comment = alter.comment().orElse(old.comment());
    return catalog.with(new Definition.Routine(old.number(), old.name(), old.source(), comment));
  }

  Catalog drop(RoutineAction.DropFunction drop) {
    return change.isConditional() && find(drop.function()).isEmpty()
        ? catalog
        : drop(require(drop.function()), drop.cascades());
  }

  private Catalog drop(Definition.Routine function, boolean cascades) {
    Optional<Definition.Named> caller = new RoutineCatalog(catalog).caller(function);
    if (caller.isPresent()) {
      throw new SqlError(
          "2BP01",
          "the definition of %s calls function %s: drop that view, default or check first"
              .formatted(caller.get().name(), function.signature()));
    }
    var numbers = new ArrayList<>(List.of(function.number()));
    for (Definition.Trigger trigger : catalog.all(Definition.Trigger.class)) {
      if (trigger.function() == function.number()) {
        requireCascade(cascades, TriggerEdits.described(trigger), function.signature());
        numbers.add(trigger.number());
      }
    }
    return catalog.without(numbers);
  }

  static void requireCascade(boolean cascades, String dependent, String object) {
    if (!cascades) {
      throw new SqlError(
          "2BP01", dependent + " depends on " + object + ": drop it first, or add CASCADE");
    }
  }

  /// Drops the functions whose schema or types a statement has removed.
  Catalog withoutOrphans(SchemaAction.OnAuxiliary action) {
    boolean cascades = action instanceof SchemaAction.DropAuxiliary drop && drop.cascades();
    Optional<String> schema =
        action instanceof SchemaAction.DropAuxiliary drop
                && drop.kind() == SchemaAction.ObjectKind.SCHEMA
            ? change.before().schema(drop.name().getFirst())
            : Optional.empty();
    Catalog next = catalog;
    for (Definition.Routine function : catalog.all(Definition.Routine.class)) {
      FunctionSource source = function.source();
      Stream<String> types = Stream.concat(source.types().stream(), Stream.of(source.result()));
      Optional<String> lost =
          schema
              .filter(change.before().qualified(function.name()).schema()::equals)
              .map("schema "::concat)
              .or(() -> types.filter(type -> storedType(type).isEmpty()).findFirst());
      if (lost.isPresent()) {
        requireCascade(cascades, "function " + function.signature(), lost.get());
        next = new FunctionEdits(change, next).drop(function, true);
      }
    }
    return next;
  }
}
