package meridian.sql.engine.define;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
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
import meridian.sql.engine.types.SessionFacts;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.FunctionOptions;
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
          case TableDefinition own -> draft.names().of(own).sql();
          case null, default -> {
            if ((element instanceof RecordType && !type.equals(RecordType.RECORD))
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
    FunctionSource source =
        new FunctionSignatures(draft)
            .checked(
                withOptions(statement.source(), statement.options())
                    .mapTypes(text -> typeText(ColumnTypes.parse(text))));
    Optional<Definition.Routine> old = withParameters(name, source);
    if (old.isPresent() && !statement.replaces()) {
      throw duplicate(old.get().name());
    }
    old.ifPresent(function -> FunctionSignatures.checkReplacement(function.source(), source));
    var function =
        new Definition.Routine(
            old.map(Definition.Routine::number).orElse(draft.nextNumber(name)),
            name.stored(),
            source,
            old.map(Definition.Routine::comment).orElse(""));
    draft.put(function);
    if (!draft.context.setting("check_function_bodies").equals(Optional.of("off"))) {
      draft.work.add(new RowWork.Compile(function));
    }
  }

  void alter(SchemaStatement.AlterFunction statement) {
    var old =
        (Definition.Routine) draft.stored().get(draft.lookup().find(statement.target()).owner());
    draft.put(
        new Definition.Routine(
            old.number(),
            old.name(),
            withOptions(old.source(), statement.options()),
            old.comment()));
  }

  private FunctionSource withOptions(FunctionSource source, FunctionOptions options) {
    FunctionSource changed =
        options.applyTo(
            source, draft.context instanceof SessionFacts session ? session.user() : "");
    if (!options.settings().isEmpty()) {
      draft.work.add(new RowWork.CheckSettings(changed.traits().settings()));
    }
    return changed;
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

  void create(SchemaStatement.CreateTrigger statement) {
    if (Lookup.kindOf(draft.lookup().relation(statement.table())) == SchemaStatement.Kind.VIEW
        && !statement.source().isForEachRow()) {
      throw SqlError.unsupported("a trigger on a view", "create it on the table");
    }
    TableDefinition table = draft.lookup().table(statement.table());
    draft.replacesTriggers = statement.replaces();
    TriggerSource source =
        statement
            .source()
            .mapCondition(
                sql -> condition(draft.description(table.number()), statement.source(), sql));
    Definition.Routine function =
        draft
            .lookup()
            .routine(
                statement.function(),
                Optional.of(new SchemaStatement.Signature(List.of(), true)),
                SchemaStatement.Kind.ROUTINE);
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
    if (old.isPresent()
        && (!statement.replaces() || draft.tree().original(table, old.get()).isPresent())) {
      throw duplicateTrigger(source.name(), table.name());
    }
    draft.put(
        new Definition.Trigger(
            old.map(Definition.Trigger::number).orElse(draft.nextNumberBeside(table.number())),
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
