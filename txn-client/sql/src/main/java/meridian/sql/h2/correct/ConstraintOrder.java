package meridian.sql.h2.correct;

import java.util.Comparator;
import java.util.List;
import meridian.sql.h2.internals.H2Field;
import org.h2.command.ddl.AlterTable;
import org.h2.command.ddl.AlterTableAddConstraint;
import org.h2.command.ddl.CommandWithColumns;
import org.h2.command.ddl.CreateTable;
import org.h2.command.ddl.DefineCommand;

/// Lets a new table's foreign key refer to a key that the statement declares later. H2 creates
/// constraints in the written order.
public final class ConstraintOrder {
  private static final H2Field<List<DefineCommand>> CONSTRAINTS =
      H2Field.of(CommandWithColumns.class, "constraintCommands");
  private static final H2Field<String> TABLE = H2Field.of(AlterTable.class, "tableName");
  private static final H2Field<String> PARENT =
      H2Field.of(AlterTableAddConstraint.class, "refTableName");

  private ConstraintOrder() {}

  /// Moves the table's references to itself behind its other constraints.
  public static void apply(CreateTable table) {
    CONSTRAINTS
        .find(table)
        .ifPresent(all -> all.sort(Comparator.comparing(ConstraintOrder::isSelfReference)));
  }

  private static boolean isSelfReference(DefineCommand constraint) {
    return constraint instanceof AlterTableAddConstraint
        && PARENT
            .find(constraint)
            .flatMap(parent -> TABLE.find(constraint).filter(parent::equalsIgnoreCase))
            .isPresent();
  }
}
