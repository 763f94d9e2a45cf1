package meridian.sql.engine.system;

import static java.util.Objects.requireNonNull;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.SystemObjects.Text;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.SettingClause;
import meridian.sql.syntax.TriggerSource;

/// Adds the user's functions and triggers to the system tables.
record RoutineRows(DefinitionRows definitions) {
  // The bits of `pg_trigger.tgtype`.
  private static final int FOR_EACH_ROW = 1;
  private static final int BEFORE = 2;
  private static final Map<TriggerSource.Event, Integer> EVENTS =
      Map.of(
          TriggerSource.Event.INSERT,
          4,
          TriggerSource.Event.DELETE,
          8,
          TriggerSource.Event.UPDATE,
          16);

  void addAll() {
    definitions.all(Definition.Routine.class).forEach(this::function);
    definitions.all(Definition.Trigger.class).forEach(this::trigger);
  }

  private void function(Definition.Routine function) {
    Contents rows = definitions.rows();
    FunctionSource source = function.source();
    Overload bound = definitions.catalog().function(function);
    Row row =
        BuiltInRows.describe(rows.add("pg_proc"), bound)
            .set("oid", Oids.of(function))
            .set("proname", definitions.nameOf(function))
            .set("pronamespace", definitions.schemaOf(function))
            .set(
                "prolang",
                rows.only("pg_language", "lanname", source.isSql() ? "sql" : "plpgsql").oid())
            .set("procost", 100)
            .set("prorows", bound.body() instanceof Body.SetReturning ? 1_000 : 0)
            .set("proparallel", "u")
            .set("prokind", source.isProcedure() ? "p" : "f")
            .set("prosecdef", source.traits().definer().isPresent())
            .set("pronargs", source.types().size())
            .set(
                "proargtypes",
                source.types().stream()
                    .map(type -> definitions.catalog().typeOfText(type).oid())
                    .toList())
            .set("prosrc", source.body());
    rows.dependency(row, "n", "pg_namespace", definitions.schemaOf(function));

    rows.comment(row, 0, function.comment());
    FunctionSource shown = definitions.texts().source(function);
    List<FunctionSource.Parameter> all = source.declared();
    List<Type<?>> types =
        all.stream().<Type<?>>map(one -> definitions.catalog().typeOfText(one.type())).toList();
    Stream.concat(types.stream(), Stream.of(bound.result()))
        .distinct()
        .forEach(type -> definitions.addDependency(type, row));
    if (all.stream().anyMatch(one -> one.mode() != FunctionSource.Mode.IN)) {
      row.set("proallargtypes", types.stream().map(Type::oid).toList())
          .set(
              "proargmodes",
              IntStream.range(0, all.size())
                  .mapToObj(i -> i < source.parameters().size() ? mode(all.get(i)) : "t")
                  .toList());
    }
    if (all.stream().anyMatch(one -> !one.name().isEmpty())) {
      row.set("proargnames", all.stream().map(FunctionSource.Parameter::name).toList());
    }
    if (!source.traits().settings().isEmpty()) {
      row.set("proconfig", source.traits().settings().stream().map(SettingClause::entry).toList());
    }
    if (!source.defaults().isEmpty()) {
      row.set("pronargdefaults", source.defaults().size())
          .set("proargdefaults", String.join(", ", source.defaults()));
    }
    rows.defineDefaults(
        row.oid(),
        position ->
            position < 1 || position > all.size()
                ? Optional.empty()
                : all.get(position - 1)
                    .initial()
                    .map(
                        sql ->
                            definitions
                                .texts()
                                .parameterDefault(sql, all.get(position - 1).type())));
    if (source.isVariadic() && bound.parameters().getLast() instanceof ArrayType array) {
      row.set("provariadic", array.element().oid());
    }
    rows.define(
        Text.FUNCTION, row.oid(), _ -> shown.sql(definitions.texts().qualified(function)) + "\n");
    rows.define(Text.ARGUMENTS, row.oid(), _ -> shown.arguments());
    rows.define(
        Text.IDENTITY_ARGUMENTS,
        row.oid(),
        _ -> shown.mapParameters(one -> one.with(Optional.empty())).arguments());
    if (!source.isProcedure()) {
      rows.define(Text.RESULT, row.oid(), _ -> shown.result());
    }
  }

  private static String mode(FunctionSource.Parameter parameter) {
    return switch (parameter.mode()) {
      case IN -> "i";
      case OUT -> "o";
      case INOUT -> "b";
      case VARIADIC -> "v";
    };
  }

  private void trigger(Definition.Trigger trigger) {
    Contents rows = definitions.rows();
    BoundCatalog catalog = definitions.catalog();
    TriggerSource source = trigger.source();
    TableDefinition table = catalog.stored().table(trigger.table()).orElseThrow();
    Definition function = catalog.stored().get(trigger.function());
    int events =
        source.events().stream().mapToInt(event -> requireNonNull(EVENTS.get(event))).sum();
    List<String> columns = table.visibleColumns().stream().map(ColumnDefinition::name).toList();
    String arguments =
        source.arguments().stream().map(one -> one + '\0').collect(Collectors.joining());
    Row row =
        rows.add("pg_trigger")
            .set("oid", Oids.of(trigger))
            .set("tgrelid", Oids.of(table))
            .set("tgname", source.name())
            .set("tgfoid", Oids.of(function))
            .set(
                "tgtype",
                (source.isForEachRow() ? FOR_EACH_ROW : 0)
                    | (source.isBefore() ? BEFORE : 0)
                    | events)
            .set("tgenabled", trigger.isEnabled() ? "O" : "D")
            .set("tgnargs", source.arguments().size())
            .set(
                "tgattr",
                source.columns().stream()
                    .map(name -> table.columnNumber(columns.indexOf(name)))
                    .toList())
            .set("tgargs", arguments.getBytes(StandardCharsets.UTF_8));
    source
        .condition()
        .ifPresent(
            stored ->
                row.set(
                    "tgqual",
                    definitions.expression(stored, definitions.texts().oldAndNew(table), row)));
    rows.only("pg_class", "oid", Oids.of(table)).set("relhastriggers", true);
    rows.dependency(row, "a", "pg_class", Oids.of(table));
    rows.dependency(row, "n", "pg_proc", Oids.of(function));
    rows.define(
        Text.TRIGGER,
        row.oid(),
        isPretty -> definitions.texts().trigger(trigger, Style.of(isPretty)));
  }
}
