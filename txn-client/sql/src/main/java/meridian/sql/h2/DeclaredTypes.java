package meridian.sql.h2;

import java.sql.Connection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.h2.correct.TextCoercion;
import meridian.sql.h2.function.DateFunctions;
import meridian.sql.h2.function.NetworkLibrary;
import meridian.sql.h2.internals.H2Internals;
import meridian.sql.syntax.Profile;
import meridian.sql.types.Kind;
import org.h2.command.query.Query;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.table.Column;
import org.h2.value.TypeInfo;
import org.h2.value.Value;

/// Enforces the column types that H2 does not know: enums, domains and network addresses.
public final class DeclaredTypes {
  private final Engine engine;

  /// The compiled expressions of domains, by their SQL.
  private final Map<String, Query> compiled = new HashMap<>();

  DeclaredTypes(Engine engine) {
    this.engine = engine;
  }

  static Engine engine(Connection h2) {
    var session = H2Internals.session(h2);
    return ((KvSchema) session.getDatabase().getSchema(Engine.SCHEMA)).engine();
  }

  /// The SQL function MERIDIAN_DOMAIN, which converts a value as a column of the domain would.
  public static Value domain(Connection h2, String name, Value value) {
    Engine engine = engine(h2);
    Definition.Domain domain =
        engine
            .catalog()
            .find(Definition.Domain.class, name)
            .orElseThrow(
                () -> DbException.fromUser("42704", "type \"" + name + "\" does not exist"));
    DeclaredTypes types = engine.declaredTypes();
    var column =
        new Column(
            name,
            types
                .compile("CAST(?1 AS " + domain.type() + ")")
                .getExpressions()
                .getFirst()
                .getType());
    Value converted = TextCoercion.stored(value, column, name, engine.session());
    types.check(domain, converted);
    return converted;
  }

  void clear() {
    compiled.clear();
  }

  /// The catalog does not describe the tables during a schema change, whose casts do the checks.
  private List<ColumnDefinition> columns(KvTable table) {
    return engine.isDefining()
        ? List.of()
        : engine.catalog().table(table.layout().number()).orElseThrow().columns();
  }

  /// Prepares the given values of a row, before H2 rounds them and computes others from them.
  void prepare(KvTable table, Row row) {
    List<ColumnDefinition> columns = columns(table);
    for (int i = 0; i < columns.size(); i++) {
      TypeInfo type = table.getColumn(i).getType();
      if (row.getValue(i) != null) {
        normalize(columns.get(i), row, i);
        if (type.getValueType() == Value.TIME
            && engine.environment().profile() == Profile.GATEWAY) {
          DateFunctions.beforeEndOfDay(row.getValue(i), type.getScale(), engine.session());
        }
      }
    }
  }

  /// Checks a complete row that is about to be written.
  void check(KvTable table, Row row) {
    List<ColumnDefinition> columns = columns(table);
    for (int i = 0; i < columns.size(); i++) {
      normalize(columns.get(i), row, i); // a default may predate its column's type
      Optional<String> name = columns.get(i).declared().userType();
      if (name.isPresent()) {
        switch (engine.catalog().userType(name.get()).orElseThrow()) {
          case Definition.EnumType type -> EnumFunctions.check(type, row.getValue(i));
          case Definition.Domain domain -> check(domain, row.getValue(i));
        }
      }
    }
  }

  private void normalize(ColumnDefinition column, Row row, int index) {
    column
        .declared()
        .network()
        .map(Kind::valueOf)
        .ifPresent(
            kind ->
                row.setValue(
                    index, NetworkLibrary.canonical(row.getValue(index), kind, engine.session())));
  }

  private void check(Definition.Domain domain, Value value) {
    if (!domain.isNullable() && value.getValueType() == Value.NULL) {
      throw DbException.fromUser(
          "23502", "domain " + domain.name() + " does not allow null values");
    }
    for (Definition.Domain.Check check : domain.checks()) {
      Query query = compile(check.condition().sql());
      query.getParameters().forEach(parameter -> parameter.setValue(value));
      if (query.getExpressions().getFirst().getValue(engine.session()).isFalse()) {
        throw DbException.fromUser(
            "23514",
            "value for domain %s violates check constraint \"%s\""
                .formatted(domain.name(), check.name()));
      }
    }
  }

  private Query compile(String expression) {
    return compiled.computeIfAbsent(
        expression, sql -> (Query) engine.session().prepare("SELECT " + sql));
  }
}
