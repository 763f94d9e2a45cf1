package meridian.gateway.pg.catalog;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.h2.value.Value;

/// A row of a system table. The columns that are not set have their defaults.
final class Row {
  private final SystemRelation relation;
  private final Value[] values;

  /// The SQL that a function such as `pg_get_indexdef` returns for the object, and for its parts.
  private List<String> definitions = List.of();

  Row(String table) {
    this(SystemRelation.named(table).orElseThrow());
  }

  Row(SystemRelation relation) {
    this.relation = relation;
    this.values = new Value[relation.columns().size()];
    Arrays.setAll(values, i -> relation.columns().get(i).initial());
  }

  Row set(String column, Object value) {
    int position = relation.position(column);
    values[position] = relation.columns().get(position).convert(value);
    return this;
  }

  Row definedAs(List<String> texts) {
    definitions = texts;
    return this;
  }

  /// Makes a row of `pg_constraint` that of a check, with the usual and the pretty definition.
  Row definedAsCheck(String condition) {
    String bare = ExpressionPrinter.bare(condition);
    return set("contype", "c")
        .set("conbin", condition)
        .set("connoinherit", false)
        .definedAs(List.of("CHECK (" + condition + ")", "CHECK (" + bare + ")"));
  }

  Optional<String> definition(int part) {
    return part >= 0 && part < definitions.size()
        ? Optional.of(definitions.get(part))
        : Optional.empty();
  }

  SystemRelation relation() {
    return relation;
  }

  Value get(String column) {
    return values[relation.position(column)];
  }

  String text(String column) {
    return get(column).getString();
  }

  long number(String column) {
    return get(column).getLong();
  }

  long oid() {
    return number("oid");
  }

  org.h2.result.Row forH2() {
    return org.h2.result.Row.get(values, 1);
  }
}
