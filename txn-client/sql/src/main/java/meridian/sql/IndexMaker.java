package meridian.sql;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.UnknownOutcomeException;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.h2.Engine;
import meridian.sql.h2.IndexFiller;

/// Finishes an index that was made to be filled later: fills it, and has everybody read it.
final class IndexMaker {
  private final Database kv;
  private final Engine engine;

  IndexMaker(Database kv, Engine engine) {
    this.kv = kv;
    this.engine = engine;
  }

  /// Fills the index that the engine's definitions have and others had not. If that cannot be done,
  /// there is no such index any more.
  void fillWhatIsNew(Catalog before) throws SQLException {
    IndexFiller.IndexPlace made = made(before, engine.catalog());
    try {
      new IndexFiller(kv, engine, made).fill();
      redefine(made, true);
    } catch (SQLException | MeridianException failed) {
      remove(made, failed);
      if (failed instanceof UnknownOutcomeException) {
        // Its token is of one step. Of the statement it is known that nothing stays.
        throw Errors.unanswered(
            "the store did not answer while the index was filled: create it again");
      }
      throw failed;
    }
  }

  private void remove(IndexFiller.IndexPlace made, Exception why) throws SQLException {
    try {
      redefine(made, false);
    } catch (MeridianException unreachable) {
      throw new SQLException(
          "the index may be left unfinished: drop it, and create it again ("
              + why.getMessage()
              + ")",
          "55000",
          unreachable);
    }
  }

  private static IndexFiller.IndexPlace made(Catalog before, Catalog after) {
    for (TableDefinition table : after.all(TableDefinition.class)) {
      for (IndexDefinition index : table.indexes()) {
        boolean isNew =
            !index.isFilled()
                && before.definitions().get(table.number()) instanceof TableDefinition old
                && old.indexes().stream().noneMatch(one -> one.number() == index.number());
        if (isNew) {
          return new IndexFiller.IndexPlace(table.number(), index.number());
        }
      }
    }
    throw new IllegalStateException("no index was made");
  }

  /// Has everybody read an index that is filled, or forget one that could not be.
  private void redefine(IndexFiller.IndexPlace place, boolean isFilled) throws SQLException {
    Catalog now =
        kv.transact(
            tx -> {
              Catalog before = Catalog.read(tx);
              var named = new ArrayList<Definition.Named>();
              for (Definition.Named one : before.all(Definition.Named.class)) {
                boolean isIt = one.number() == place.table();
                named.add(
                    isIt && one instanceof TableDefinition table
                        ? table.with(changed(table, place.index(), isFilled))
                        : one);
              }
              Catalog after = before.followedBy(named, before.numberLast());
              after.write(tx, before);
              return after;
            });
    engine.install(now);
  }

  private static List<IndexDefinition> changed(
      TableDefinition table, int number, boolean isFilled) {
    return table.indexes().stream()
        .filter(index -> isFilled || index.number() != number)
        .map(index -> index.number() == number ? index.filled() : index)
        .toList();
  }
}
