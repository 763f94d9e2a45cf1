package meridian.gateway.pg.catalog;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.gateway.pg.wire.PgType;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.catalog.SearchPath;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.FunctionTypes;
import meridian.sql.syntax.TriggerSource;
import meridian.sql.syntax.TypeName;
import org.h2.value.ValueVarbinary;

/// Adds the users' functions and triggers to the system tables.
record RoutineRows(RowCollector rows, VisibleNames names) {
  // The parts of a function's definition.
  static final int ARGUMENTS = 1;
  static final int RESULT = 2;

  // The parts of a trigger's.
  static final int PRETTY = 1;

  void addAll() {
    names.catalog().all(Definition.Routine.class).forEach(this::function);
    names.catalog().all(Definition.Trigger.class).forEach(this::trigger);
  }

  /// Prints a function's name, with its schema unless the search path finds it.
  static String shown(Definition.Routine function, VisibleNames names) {
    List<String> name = List.of(names.catalog().qualified(function.name()).name());
    return !names.path().isEmpty()
            && RoutineCatalog.visible(new SearchPath(names.catalog(), names.path()), name)
                .contains(function)
        ? names.unqualified(function.name())
        : names.qualified(function.name());
  }

  private void function(Definition.Routine function) {
    FunctionSource source = function.source();
    List<FunctionSource.Parameter> parameters = source.parameters();
    QualifiedName name = names.catalog().qualified(function.name());
    long schema = rows.find("pg_namespace", "nspname", name.schema()).oid();
    Row row =
        rows.add("pg_proc")
            .set("oid", CatalogRows.oid(function))
            .set("proname", name.name())
            .set("pronamespace", schema)
            .set(
                "prolang",
                rows.find("pg_language", "lanname", source.isSql() ? "sql" : "plpgsql").oid())
            .set("procost", 100)
            .set("proisstrict", source.isStrict())
            .set("provolatile", source.volatility().name().substring(0, 1).toLowerCase(Locale.ROOT))
            .set("proparallel", "u")
            .set("pronargs", parameters.size())
            .set("prosrc", source.body())
            .definedAs(
                List.of(
                    source.sql(name.sql()) + "\n",
                    source.arguments(this::shownType),
                    shownType(source.result())));
    row.set("prorettype", type(row, source.result()))
        .set("proargtypes", source.types().stream().map(type -> type(row, type)).toArray());
    if (parameters.stream().anyMatch(one -> !one.name().isEmpty())) {
      row.set("proargnames", parameters.stream().map(FunctionSource.Parameter::name).toArray());
    }
    rows.dependency(row, 'n', "pg_namespace", schema);
    rows.comment(row, 0, function.comment());
  }

  private Optional<Definition.UserType> userType(String type) {
    return FunctionTypes.isBuiltIn(type)
        ? Optional.empty()
        : new SearchPath(names.catalog(), SearchPath.DEFAULT).userType(TypeName.of(type).parts());
  }

  private String shownType(String type) {
    return userType(type)
        .map(found -> names.userType(found.name()) + (type.endsWith("[]") ? "[]" : ""))
        .orElse(type);
  }

  /// Returns the OID of a type, on which the function then depends.
  private long type(Row function, String type) {
    Optional<Long> ofUser = userType(type).map(CatalogRows::oid);
    ofUser.ifPresent(oid -> rows.dependency(function, 'n', "pg_type", oid));
    String element = type.replace("[]", "");
    Row row =
        ofUser
            .or(
                () ->
                    Stream.of(PgType.values())
                        .filter(one -> one.sqlName().equals(element))
                        .map(one -> (long) one.oid())
                        .findFirst())
            .map(oid -> rows.find("pg_type", "oid", oid))
            .orElseGet(() -> rows.find("pg_type", "typname", element));
    return type.endsWith("[]") ? row.number("typarray") : row.oid();
  }

  private void trigger(Definition.Trigger trigger) {
    TriggerSource source = trigger.source();
    TableDefinition table = names.catalog().table(trigger.table()).orElseThrow();
    var function = (Definition.Routine) names.catalog().get(trigger.function());
    int type = source.isBefore() ? 3 : 1; // the lowest bit means FOR EACH ROW
    for (TriggerSource.Event event : source.events()) {
      type |=
          switch (event) {
            case INSERT -> 4;
            case DELETE -> 8;
            case UPDATE -> 16;
          };
    }
    String arguments =
        source.arguments().stream().map(one -> one + '\0').collect(Collectors.joining());
    String called = shown(function, names);
    Row row =
        rows.add("pg_trigger")
            .set("oid", CatalogRows.oid(trigger))
            .set("tgrelid", CatalogRows.oid(table))
            .set("tgname", source.name())
            .set("tgfoid", CatalogRows.oid(function))
            .set("tgtype", type)
            .set("tgenabled", trigger.isEnabled() ? "O" : "D")
            .set("tgnargs", source.arguments().size())
            .set("tgattr", new Object[0])
            .set("tgargs", ValueVarbinary.get(arguments.getBytes(StandardCharsets.UTF_8)))
            .definedAs(
                List.of(
                    source.sql(names.qualified(table.name()), called),
                    source.sql(names.relation(table.name()), called)));
    source.condition().ifPresent(text -> row.set("tgqual", text));
    rows.find("pg_class", "oid", CatalogRows.oid(table)).set("relhastriggers", true);
    rows.dependency(row, 'a', "pg_class", CatalogRows.oid(table));
    rows.dependency(row, 'n', "pg_proc", CatalogRows.oid(function));
  }
}
