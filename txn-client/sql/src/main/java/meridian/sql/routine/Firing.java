package meridian.sql.routine;

import java.util.List;
import java.util.Map;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.TriggerSource;
import meridian.sql.types.Type;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueNull;
import org.h2.value.ValueVarchar;

/// An event for which a trigger fires.
///
/// @param columns those of the rows
/// @param old the row before the change; empty for an INSERT
/// @param next the row after it; empty for a DELETE
public record Firing(
    Definition.Trigger trigger, List<Type.Member> columns, List<Value> old, List<Value> next) {
  /// Declares OLD and NEW.
  Variables rows(String label, Host host) {
    var variables = new Variables(label);
    variables.declare("old", Datum.Composite.of(columns, old, host));
    variables.declare("new", Datum.Composite.of(columns, next, host));
    return variables;
  }

  /// Declares all variables of a trigger function.
  Variables variables(String label, Host host) {
    Variables variables = rows(label, host);
    TriggerSource source = trigger.source();
    QualifiedName table = host.searchPath().catalog().qualified(trigger.table());
    Map.of(
            "tg_name", source.name(),
            "tg_when", source.timing(),
            "tg_level", "ROW",
            "tg_op", old.isEmpty() ? "INSERT" : next.isEmpty() ? "DELETE" : "UPDATE",
            "tg_table_name", table.name(),
            "tg_relname", table.name(),
            "tg_table_schema", table.schema())
        .forEach((name, text) -> variables.declare(name, Datum.Scalar.of(text)));
    boolean isDefault = QualifiedName.isDefault(table.schema());
    String relation = isDefault ? Identifiers.quotedIfNeeded(table.name()) : table.sql();
    variables.declare("tg_relid", new Datum.Scalar("regclass", ValueVarchar.get(relation)));
    variables.declare("tg_nargs", Datum.Scalar.of(source.arguments().size()));
    Value[] arguments = source.arguments().stream().map(ValueVarchar::get).toArray(Value[]::new);
    variables.declare(
        "tg_argv",
        new Datum.Scalar(
            Datum.Scalar.ARGUMENTS,
            arguments.length == 0 ? ValueNull.INSTANCE : ValueArray.get(arguments, null)));
    return variables;
  }
}
