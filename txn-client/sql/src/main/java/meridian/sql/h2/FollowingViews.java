package meridian.sql.h2;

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

/// Views that follow what they read to its new name.
///
/// H2 keeps a view as a text, which names tables and columns. But once it has parsed that text, it
/// holds the tables and columns themselves. So each view is parsed before something is renamed, and
/// made again afterwards, with the names that there are then.
final class FollowingViews {
  private final SessionLocal session;
  private final List<Parsed> views = new ArrayList<>();

  /// The number of the next change of a definition, as H2 counts them.
  private final long changeNext;

  /// @param reads the tables and views in its query
  /// @param again what makes it again
  private record Parsed(TableView view, Set<DbObject> reads, CreateView again) {}

  /// To be made before anything is renamed.
  FollowingViews(SessionLocal session, Schema schema, Catalog catalog) {
    this.session = session;
    this.changeNext = session.getDatabase().getModificationMetaId();
    for (ViewDefinition definition : catalog.all(ViewDefinition.class)) {
      var view = (TableView) schema.getTableOrView(session, definition.name());
      if (!view.isInvalid()) {
        var reads = new HashSet<DbObject>();
        String stored = Dialect.ofStored(definition.query());
        session.prepare(stored).collectDependencies(reads);
        // A table without an alias is called by its name, also by the columns in this text.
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

  /// To be called after something was renamed.
  ///
  /// @throws DbException if a view would not find any more what it reads
  void makeAgain() {
    session.lock();
    try {
      for (Parsed one : views) {
        if (one.reads().stream().anyMatch(read -> read.getModificationId() >= changeNext)) {
          one.again().setViewName(one.view().getName()); // which may be what was renamed
          one.again().update();
        }
      }
    } finally {
      session.unlock();
    }
    for (Parsed one : views) {
      if (one.view().isInvalid()) { // H2 keeps the text of a subquery as it was
        throw DbException.getUnsupportedException(
            "renaming an object that view "
                + one.view().getName()
                + " reads in a subquery: drop the view, and recreate it afterwards");
      }
    }
  }
}
