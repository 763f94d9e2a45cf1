package meridian.sql.catalog;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/// Names and finds guards: temporary constraints, indexes and columns that keep writers from
/// violating a requirement of a schema change while it is established for the stored rows.
///
/// A guard is an ordinary CHECK, foreign key, unfilled index or generated column, so clients of
/// every release obey it. Only its name marks it: `pending_`, a hash of the requirement, and the
/// catalog version that added it. The hash lets a repeated statement find the guard again. The
/// version distinguishes a guard that was dropped and added again, for which an earlier validation
/// no longer holds.
public final class SchemaChangeGuards {
  private static final Pattern NAME = Pattern.compile("pending_\\p{XDigit}{8}_\\d+");

  private SchemaChangeGuards() {}

  /// Whether a constraint, index or column of this name is a guard.
  public static boolean isGuard(String name) {
    return NAME.matcher(name).matches();
  }

  /// Returns the name of a requirement's guard, up to the version.
  public static String prefix(String identity) {
    var hash = new CRC32C();
    hash.update(identity.getBytes(StandardCharsets.UTF_8));
    return "pending_%08x_".formatted(hash.getValue());
  }

  /// A table without the named constraints, indexes and columns, and without the indexes that only
  /// those constraints used.
  public static TableDefinition without(TableDefinition table, Collection<String> names) {
    TableDefinition left =
        table
            .keepConstraints(one -> !names.contains(one.name()))
            .withColumns(
                table.columns().stream()
                    .filter(column -> !(isGuard(column.name()) && names.contains(column.name())))
                    .toList());
    return left.with(
        table.indexes().stream()
            .filter(index -> !names.contains(index.name()))
            .filter(
                index ->
                    !index.isOfConstraint()
                        || left.isUsedByConstraint(index)
                        || !table.isUsedByConstraint(index))
            .toList());
  }
}
