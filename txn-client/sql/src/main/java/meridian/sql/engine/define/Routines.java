package meridian.sql.engine.define;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.Normalizer;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.FunctionTypes;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.TriggerSource;
import meridian.sql.syntax.TriggerSource.Event;
import meridian.sql.syntax.TypeName;

/// Creates and replaces functions and triggers.
record Routines(Draft draft) {
  /// Returns the text by which a stored signature names a type.
  String typeText(TypeName written) {
    Type<?> type = draft.binder().type(written).type();
    Type<?> element = ColumnTypes.element(type);
    String name =
        switch (Oids.owner(draft.stored(), type.oid()).orElse(null)) {
          case Definition.UserType own -> draft.names().of(own).sql();
          case null, default -> {
            if (element instanceof RecordType
                || (element.category() == Category.PSEUDO
                    && !FunctionTypes.isBuiltIn(element.sqlName()))) {
              throw SqlError.unsupported(
                  "a parameter or result of type " + type, "see docs/sql/triggers.md");
            }
            yield element.sqlName();
          }
        };
    return name + (type instanceof ArrayType ? "[]" : "");
  }

  void create(SchemaStatement.CreateFunction statement) {
    QualifiedName name = draft.naming().created(statement.name());
    FunctionSource source = statement.source().mapTypes(text -> typeText(ColumnTypes.parse(text)));
    check(source);
    Optional<Definition.Routine> old = withParameters(name, source);
    old.ifPresent(function -> checkReplacement(function, source, statement.replaces()));
    var function =
        new Definition.Routine(
            old.map(Definition.Routine::number).orElse(draft.nextNumber()),
            name.stored(),
            source,
            old.map(Definition.Routine::comment).orElse(""));
    draft.put(function);
    if (!draft.context.setting("check_function_bodies").equals(Optional.of("off"))) {
      draft.work.add(new RowWork.Compile(function));
    }
  }

  Optional<Definition.Routine> withParameters(QualifiedName name, FunctionSource source) {
    return draft.names().functions(name).stream()
        .filter(one -> one.source().types().equals(source.types()))
        .findFirst();
  }

  static SqlError duplicate(String name) {
    return SqlState.DUPLICATE_FUNCTION.error(
        "function \"%s\" already exists with same argument types", name);
  }

  private static void check(FunctionSource source) {
    var names = new HashSet<String>();
    for (FunctionSource.Parameter one : source.parameters()) {
      if (!one.name().isEmpty() && !names.add(one.name())) {
        throw SqlState.INVALID_FUNCTION_DEFINITION.error(
            "parameter name \"%s\" used more than once", one.name());
      }
      if (one.type().equals(FunctionTypes.TRIGGER) || one.type().equals(FunctionTypes.VOID)) {
        throw SqlError.unsupported("a parameter of type " + one.type(), "see docs/sql/triggers.md");
      }
    }
    // The variables of PL/pgSQL have one namespace, whereas SQL cannot name a column of its result.
    Set<String> taken = source.isSql() ? new HashSet<>() : names;
    for (FunctionSource.Parameter one : source.resultColumns()) {
      if (!taken.add(one.name())) {
        throw SqlState.INVALID_FUNCTION_DEFINITION.error(
            "parameter name \"%s\" used more than once", one.name());
      }
    }
    if (source.returnsSet()
        && source.resultTypes().stream()
            .anyMatch(List.of(FunctionTypes.TRIGGER, FunctionTypes.VOID)::contains)) {
      throw SqlError.unsupported("the result " + source.result(), "return a set of values");
    }
    if (source.isTrigger() && (source.isSql() || !source.parameters().isEmpty())) {
      throw SqlState.INVALID_FUNCTION_DEFINITION.error(
          "a trigger function must be in plpgsql, and cannot have declared arguments");
    }
  }

  private static void checkReplacement(
      Definition.Routine old, FunctionSource source, boolean replaces) {
    if (!replaces) {
      throw duplicate(old.name());
    }
    if (!old.source().result().equals(source.result())) {
      throw SqlState.INVALID_FUNCTION_DEFINITION.error(
          "cannot change return type of existing function");
    }
    for (int i = 0; i < source.parameters().size(); i++) {
      String name = old.source().parameters().get(i).name();
      if (!name.isEmpty() && !name.equals(source.parameters().get(i).name())) {
        throw SqlState.INVALID_FUNCTION_DEFINITION.error(
            "cannot change name of input parameter \"%s\"", name);
      }
    }
  }

  void create(SchemaStatement.CreateTrigger statement) {
    TableDefinition table = draft.lookup().table(statement.table());
    TriggerSource source =
        statement
            .source()
            .mapCondition(
                sql -> condition(draft.description(table.number()), statement.source(), sql));
    Definition.Routine function =
        draft.lookup().function(statement.function(), Optional.of(List.of()));
    if (!function.source().isTrigger()) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error(
          "function %s must return type trigger", function.name());
    }
    var updated = new HashSet<String>();
    for (String column : source.columns()) {
      if (!updated.add(Lookup.column(table, column).name())) {
        throw SqlState.DUPLICATE_COLUMN.error("column \"%s\" specified more than once", column);
      }
    }
    Optional<Definition.Trigger> old =
        draft.lookup().triggers(table).stream()
            .filter(one -> one.name().equals(source.name()))
            .findFirst();
    if (old.isPresent() && !statement.replaces()) {
      throw duplicateTrigger(source.name(), table.name());
    }
    draft.put(
        new Definition.Trigger(
            old.map(Definition.Trigger::number).orElse(draft.nextNumber()),
            table.name(),
            function.number(),
            source,
            true));
  }

  static SqlError duplicateTrigger(String name, String table) {
    return SqlState.DUPLICATE_OBJECT.error(
        "trigger \"%s\" for relation \"%s\" already exists", name, table);
  }

  private String condition(TableDescription table, TriggerSource trigger, String sql) {
    Normalizer.Expression condition =
        draft
            .normalizer()
            .expression(sql, TableRules.oldAndNew(table), Optional.of(TableRules.CONDITION));
    int width = table.rowType().fields().orElseThrow().size();
    Scalars.columns(condition.value()).stream()
        .forEach(
            id -> {
              if (!trigger.isForEachRow()) {
                throw SqlState.INVALID_OBJECT_DEFINITION.error(
                    "statement trigger's WHEN condition cannot reference column values");
              }
              boolean isOld = id < width;
              if (trigger.events().contains(isOld ? Event.INSERT : Event.DELETE)) {
                throw SqlState.INVALID_OBJECT_DEFINITION.error(
                    isOld
                        ? "INSERT trigger's WHEN condition cannot reference OLD values"
                        : "DELETE trigger's WHEN condition cannot reference NEW values");
              }
              if (!isOld
                  && trigger.isBefore()
                  && table.columns().get(id - width).stored().filling()
                      instanceof ColumnDefinition.Filling.Generated) {
                throw SqlState.INVALID_OBJECT_DEFINITION.error(
                    "BEFORE trigger's WHEN condition cannot reference NEW generated columns");
              }
            });
    return condition.stored();
  }
}
