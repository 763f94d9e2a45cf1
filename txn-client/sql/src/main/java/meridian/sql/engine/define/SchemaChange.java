package meridian.sql.engine.define;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.types.Context;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SchemaStatement.AddLabel;
import meridian.sql.syntax.SchemaStatement.AlterSequence;
import meridian.sql.syntax.SchemaStatement.AlterTable;
import meridian.sql.syntax.SchemaStatement.Comment;
import meridian.sql.syntax.SchemaStatement.CreateComposite;
import meridian.sql.syntax.SchemaStatement.CreateDomain;
import meridian.sql.syntax.SchemaStatement.CreateEnum;
import meridian.sql.syntax.SchemaStatement.CreateExtension;
import meridian.sql.syntax.SchemaStatement.CreateFromQuery;
import meridian.sql.syntax.SchemaStatement.CreateFunction;
import meridian.sql.syntax.SchemaStatement.CreateIndex;
import meridian.sql.syntax.SchemaStatement.CreateSchema;
import meridian.sql.syntax.SchemaStatement.CreateSequence;
import meridian.sql.syntax.SchemaStatement.CreateTable;
import meridian.sql.syntax.SchemaStatement.CreateTrigger;
import meridian.sql.syntax.SchemaStatement.CreateView;
import meridian.sql.syntax.SchemaStatement.Drop;
import meridian.sql.syntax.SchemaStatement.Kind;
import meridian.sql.syntax.SchemaStatement.Move;
import meridian.sql.syntax.SchemaStatement.Refresh;
import meridian.sql.syntax.SchemaStatement.Rename;
import meridian.sql.syntax.SchemaStatement.RenameLabel;
import meridian.sql.syntax.SchemaStatement.RenamePart;
import meridian.sql.syntax.SchemaStatement.Truncate;
import meridian.sql.syntax.SchemaStatement.Tune;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;

/// The effect of a statement.
///
/// @param after the edited catalog, which [Catalog#nextVersion(Catalog)] makes storable
/// @param work in the order in which it must be done
/// @param constraintNames the stored names that constraints get, each with the earlier one if any
/// @param newNumbers the new number of each object that gets one, by its earlier number
/// @param inPlace present if the change can be made in stages
public record SchemaChange(
    String command,
    Catalog after,
    List<RowWork> work,
    List<SqlError> notices,
    Map<String, Optional<String>> constraintNames,
    Map<Long, Long> newNumbers,
    Optional<InPlace> inPlace) {
  /// The facts about stored rows that choose between two ways to the same result.
  public interface Sizes {
    boolean exceeds(TableDefinition table, int rows);

    /// Whether a table has more rows than an ordinary transaction should process.
    default boolean isLarge(TableDefinition table) {
      return exceeds(table, 5_000);
    }

    /// Whether a transaction can have any size, which it cannot in a federation or during an
    /// upgrade.
    default boolean canCopyAnyTable() {
      return true;
    }

    /// Whether a table is emptied by giving it a new number, under which the store has no keys.
    default boolean isTooLargeToClear(TableDefinition table) {
      return isLarge(table);
    }

    /// Whether TRUNCATE may give objects new numbers, which needs the right to change definitions.
    default boolean mayRenumber() {
      return true;
    }
  }

  /// Returns what remains to be done once stages have prepared the rows for a catalog.
  SchemaChange completedAs(Catalog complete) {
    return new SchemaChange(
        command,
        complete,
        work.stream().filter(one -> one.scanned().isEmpty()).toList(),
        notices,
        constraintNames,
        newNumbers,
        inPlace);
  }

  /// @param statement a [SchemaStatement], a [Statement.Expiry] or a [Control.Reindex]
  /// @param context gives the settings, and evaluates the default of a new column
  /// @throws SqlError if the statement is not valid for this catalog
  public static SchemaChange of(
      Statement statement, BoundCatalog catalog, Context context, Sizes sizes) {
    var draft = new Draft(catalog, context, sizes);
    if (statement instanceof Statement.Expiry expiry) {
      new Constraints(draft).expiry(expiry);
      return new Completion(draft).change("ALTER TABLE");
    }
    if (statement instanceof Control.Reindex reindex) {
      new Reindex(draft).apply(reindex);
      return new Completion(draft).change("REINDEX");
    }
    apply((SchemaStatement) statement, draft);
    return new Completion(draft).change(command((SchemaStatement) statement));
  }

  static void apply(SchemaStatement statement, Draft draft) {
    switch (statement) {
      case CreateTable create -> new Tables(draft).create(create);
      case CreateFromQuery create -> new Tables(draft).create(create);
      case Refresh refresh -> new Tables(draft).refresh(refresh);
      case Truncate truncate -> new Tables(draft).truncate(truncate);
      case AlterTable alter -> new Alterations(draft).apply(alter);
      case CreateView create -> new Views(draft).create(create);
      case CreateIndex create -> new Indexes(draft).create(create);
      case CreateSequence create -> new SequenceEdits(draft).create(create);
      case AlterSequence alter -> new SequenceEdits(draft).alter(alter);
      case CreateSchema create -> new Namespaces(draft).create(create);
      case CreateExtension create -> new Namespaces(draft).create(create);
      case CreateEnum create -> new UserTypes(draft).create(create);
      case CreateComposite create -> new UserTypes(draft).create(create);
      case AddLabel add -> new UserTypes(draft).add(add);
      case RenameLabel rename -> new UserTypes(draft).rename(rename);
      case CreateDomain create -> new DomainEdits(draft).create(create);
      case CreateFunction create -> new Routines(draft).create(create);
      case SchemaStatement.AlterFunction alter -> new Routines(draft).alter(alter);
      case SchemaStatement.AlterDomain alter -> new DomainEdits(draft).alter(alter);
      case CreateTrigger create -> new Routines(draft).create(create);
      case SchemaStatement.Attach attach -> new PartitionEdits(draft).apply(attach);
      case SchemaStatement.AttachIndex attach -> new PartitionEdits(draft).apply(attach);
      case Tune tune -> new Tunings(draft).apply(tune);
      case Rename rename -> new Renames(draft).rename(rename);
      case RenamePart rename -> new Renames(draft).rename(rename);
      case Move move -> new Renames(draft).move(move);
      case Drop drop -> new Drops(draft).drop(drop);
      case Comment comment -> new Comments(draft).set(comment);
    }
  }

  private static String command(SchemaStatement statement) {
    return switch (statement) {
      case CreateTable _ -> "CREATE TABLE";
      case CreateFromQuery create ->
          create.kind() == Kind.TABLE ? "CREATE TABLE AS" : "CREATE MATERIALIZED VIEW";
      case Refresh _ -> "REFRESH MATERIALIZED VIEW";
      case Truncate _ -> "TRUNCATE TABLE";
      case AlterTable _, SchemaStatement.Attach _ -> "ALTER TABLE";
      case SchemaStatement.AttachIndex _ -> "ALTER INDEX";
      case CreateView _ -> "CREATE VIEW";
      case CreateIndex _ -> "CREATE INDEX";
      case CreateSequence _ -> "CREATE SEQUENCE";
      case AlterSequence _ -> "ALTER SEQUENCE";
      case CreateSchema _ -> "CREATE SCHEMA";
      case CreateExtension _ -> "CREATE EXTENSION";
      case CreateEnum _, CreateComposite _ -> "CREATE TYPE";
      case AddLabel _, RenameLabel _ -> "ALTER TYPE";
      case CreateDomain _ -> "CREATE DOMAIN";
      case CreateFunction create -> "CREATE " + create.source().kind();
      case SchemaStatement.AlterFunction alter -> "ALTER " + alter.target().kind().words();
      case SchemaStatement.AlterDomain _ -> "ALTER DOMAIN";
      case CreateTrigger _ -> "CREATE TRIGGER";
      case Tune tune -> "ALTER " + tune.target().kind().words();
      case Rename rename -> "ALTER " + rename.target().kind().words();
      case RenamePart rename -> "ALTER " + rename.relation().kind().words();
      case Move move -> "ALTER " + move.target().kind().words();
      case Drop drop -> "DROP " + drop.targets().getFirst().kind().words();
      case Comment _ -> "COMMENT";
    };
  }
}
