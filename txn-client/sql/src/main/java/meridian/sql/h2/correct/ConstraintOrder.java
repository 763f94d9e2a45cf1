package meridian.sql.h2.correct;

import java.lang.reflect.Field;
import java.util.Comparator;
import java.util.List;
import meridian.sql.h2.internals.H2Internals;
import org.h2.command.ddl.AlterTable;
import org.h2.command.ddl.AlterTableAddConstraint;
import org.h2.command.ddl.CommandWithColumns;
import org.h2.command.ddl.CreateTable;
import org.h2.command.ddl.DefineCommand;

/// Lets a new table's foreign key refer to a key that the statement declares later. H2 creates
/// constraints in the written order.
public final class ConstraintOrder {
  private static final Field CONSTRAINTS =
      H2Internals.field(CommandWithColumns.class, "constraintCommands");
  private static final Field TABLE = H2Internals.field(AlterTable.class, "tableName");
  private static final Field PARENT =
      H2Internals.field(AlterTableAddConstraint.class, "refTableName");

  private ConstraintOrder() {}

  /// Moves the table's references to itself behind its other constraints.
  public static void apply(CreateTable table) {
    H2Internals.<List<DefineCommand>>read(CONSTRAINTS, table)
        .ifPresent(all -> all.sort(Comparator.comparing(ConstraintOrder::isSelfReference)));
  }

  private static boolean isSelfReference(DefineCommand constraint) {
    return constraint instanceof AlterTableAddConstraint
        && H2Internals.<String>read(PARENT, constraint)
            .flatMap(
                parent ->
                    H2Internals.<String>read(TABLE, constraint).filter(parent::equalsIgnoreCase))
            .isPresent();
  }
}
