package meridian.sql.h2.correct;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Ddl;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.dialect.Dialect;
import org.h2.command.ddl.CreateView;
import org.h2.engine.DbObject;
import org.h2.engine.SessionLocal;
import org.h2.message.DbException;
import org.h2.schema.Schema;
import org.h2.table.TableView;

/// Updates views when a table or column that they read is renamed.
///
/// H2 stores a view as text, which names tables and columns, but a parsed query references the
/// objects themselves. So each view is parsed before the rename, and recreated afterwards with the
/// new names.
public final class ViewRenameUpdater {
  private final SessionLocal session;
  private final List<Parsed> views = new ArrayList<>();

  /// H2's modification ID for the next schema change.
  private final long changeNext;

  /// @param reads the tables and views in its query
  /// @param again the statement that recreates the view
  private record Parsed(TableView view, Set<DbObject> reads, CreateView again) {}

  /// Parses all valid views. Must be called before the rename.
  public ViewRenameUpdater(SessionLocal session, Schema schema, Catalog catalog) {
    this.session = session;
    this.changeNext = session.getDatabase().getModificationMetaId();
    for (ViewDefinition definition : catalog.all(ViewDefinition.class)) {
      var view = (TableView) schema.getTableOrView(session, definition.name());
      if (!view.isInvalid()) {
        var reads = new HashSet<DbObject>();
        String stored = Dialect.ofStored(definition.query());
        session.prepare(stored).collectDependencies(reads);
        // Add aliases, because column references are otherwise qualified with the table's old name.
        String query =
            Dialect.withAliases(stored, schema.getName(), name -> isTable(catalog, name));
        var again = (CreateView) session.prepare(Ddl.replace(definition, query));
        views.add(new Parsed(view, reads, again));
      }
    }
  }

  private static boolean isTable(Catalog catalog, String name) {
    return catalog
        .named(name)
        .filter(one -> one instanceof TableDefinition || one instanceof ViewDefinition)
        .isPresent();
  }

  /// Recreates the affected views after the rename.
  ///
  /// @throws DbException if a view can no longer resolve an object that it reads
  public void recreateViews() {
    session.lock();
    try {
      for (Parsed one : views) {
        if (one.reads().stream().anyMatch(read -> read.getModificationId() >= changeNext)) {
          one.again().setViewName(one.view().getName()); // the view itself may have been renamed
          one.again().update();
        }
      }
    } finally {
      session.unlock();
    }
    for (Parsed one : views) {
      if (one.view().isInvalid()) { // H2 does not update names inside a subquery
        throw DbException.getUnsupportedException(
            "renaming an object that view "
                + one.view().getName()
                + " reads in a subquery: drop the view, and recreate it afterwards");
      }
    }
  }
}
