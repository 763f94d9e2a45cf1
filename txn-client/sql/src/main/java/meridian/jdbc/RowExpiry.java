package meridian.jdbc;

import java.util.function.Consumer;
import meridian.client.Database;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ExpiryPolicy;

/// Starts a database's [ExpiryWorker] once a connection learns of an expiry policy, so that other
/// applications get no thread and send no requests. The worker outlives that connection, since a
/// gateway's connections may be short.
final class RowExpiry implements Consumer<Catalog> {
  private static final String NAME = "meridian-row-expiry";

  private final Database database;
  private Catalog checked = Catalog.EMPTY;

  RowExpiry(Database database) {
    this.database = database;
  }

  @Override
  public void accept(Catalog known) {
    if (!known.equals(checked) && !ExpiryPolicy.all(known).isEmpty()) {
      database.startOnce(
          NAME,
          () ->
              Thread.ofPlatform().daemon().name(NAME).start(new ExpiryWorker(database))::interrupt);
    }
    checked = known;
  }
}
