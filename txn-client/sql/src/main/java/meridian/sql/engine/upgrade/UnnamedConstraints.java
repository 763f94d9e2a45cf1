package meridian.sql.engine.upgrade;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.DefaultNames;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.StoredTexts;

/// Gives PostgreSQL's names to the constraints that were declared without one. Earlier releases
/// stored a name such as `CONSTRAINT_B9`, but showed and accepted `account_owner_fkey`, so that is
/// what applications and their migrations use.
///
/// @param owner the name of the table, without its schema
record UnnamedConstraints(TableDefinition table, String owner) {
  private static final Pattern GENERATED = Pattern.compile("CONSTRAINT_\\p{XDigit}+(_\\d+)?");

  /// Whether H2 has chosen a stored name.
  static boolean isGenerated(String name) {
    return GENERATED.matcher(name).matches();
  }

  /// Constraints that would get the same name keep their stored ones. PostgreSQL numbers them in
  /// the order of their creation, which is not stored, and a guess could let a migration drop the
  /// wrong one.
  TableDefinition named() {
    List<String> names = table.constraints().stream().map(one -> lower(name(one))).toList();
    return table.mapConstraints(
        one ->
            isGenerated(one.name()) && Collections.frequency(names, lower(name(one))) == 1
                ? one.named(name(one))
                : one);
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  private String name(ConstraintDefinition constraint) {
    if (!isGenerated(constraint.name())) {
      return Names.of(constraint);
    }
    return switch (constraint) {
      case ConstraintDefinition.Unique key when key.isPrimary() -> name(List.of(), "pkey");
      case ConstraintDefinition.Unique key -> name(table.columnNames(key.places()), "key");
      case ConstraintDefinition.ForeignKey key -> name(table.columnNames(key.places()), "fkey");
      case ConstraintDefinition.Check check -> {
        List<String> read =
            table.columns().stream()
                .map(ColumnDefinition::name)
                .filter(column -> StoredTexts.reads(check.expression(), column))
                .toList();
        yield name(read.size() == 1 ? read : List.of(), "check");
      }
    };
  }

  private String name(List<String> columns, String label) {
    return DefaultNames.joined(owner, String.join("_", columns), label);
  }
}
