package meridian.sql.engine.define;

import java.util.List;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.types.Context;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SchemaStatement.AddLabel;
import meridian.sql.syntax.SchemaStatement.AlterSequence;
import meridian.sql.syntax.SchemaStatement.AlterTable;
import meridian.sql.syntax.SchemaStatement.Comment;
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
/// @param isNotValid whether the statement asks that a constraint is not checked on the old rows
public record SchemaChange(
    String command, Catalog after, List<RowWork> work, List<SqlError> notices, boolean isNotValid) {
  /// The one fact about stored rows on which a change depends.
  public interface Sizes {
    boolean exceeds(TableDefinition table, int rows);
  }

  /// @param statement a [SchemaStatement] or a [Statement.Expiry]
  /// @param context gives the settings, and evaluates the default of a new column
  /// @throws SqlError if the statement is not valid for this catalog
  public static SchemaChange of(
      Statement statement, BoundCatalog catalog, Context context, Sizes sizes) {
    var draft = new Draft(catalog, context, sizes);
    if (statement instanceof Statement.Expiry expiry) {
      new Constraints(draft).expiry(expiry);
      return new Completion(draft).change("ALTER TABLE");
    }
    apply((SchemaStatement) statement, draft);
    return new Completion(draft).change(command((SchemaStatement) statement));
  }

  private static void apply(SchemaStatement statement, Draft draft) {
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
      case AddLabel add -> new UserTypes(draft).add(add);
      case RenameLabel rename -> new UserTypes(draft).rename(rename);
      case CreateDomain create -> new UserTypes(draft).create(create);
      case CreateFunction create -> new Routines(draft).create(create);
      case CreateTrigger create -> new Routines(draft).create(create);
      case Tune tune -> draft.lookup().ifFound(tune.target(), tune.ifExists(), _ -> {});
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
      case AlterTable _ -> "ALTER TABLE";
      case CreateView _ -> "CREATE VIEW";
      case CreateIndex _ -> "CREATE INDEX";
      case CreateSequence _ -> "CREATE SEQUENCE";
      case AlterSequence _ -> "ALTER SEQUENCE";
      case CreateSchema _ -> "CREATE SCHEMA";
      case CreateExtension _ -> "CREATE EXTENSION";
      case CreateEnum _ -> "CREATE TYPE";
      case AddLabel _, RenameLabel _ -> "ALTER TYPE";
      case CreateDomain _ -> "CREATE DOMAIN";
      case CreateFunction _ -> "CREATE FUNCTION";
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
