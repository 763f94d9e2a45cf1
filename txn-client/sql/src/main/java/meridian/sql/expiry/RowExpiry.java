package meridian.sql.expiry;

import java.util.function.Consumer;
import meridian.client.Database;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.ExpiryPolicy;

/// Starts a database's [ExpiryWorker] once a connection finds an expiry policy, so that
/// applications without one get no thread and send no requests. The worker outlives that
/// connection, since a gateway's connections may be short.
public final class RowExpiry implements Consumer<Catalog> {
  private static final System.Logger LOG = System.getLogger(RowExpiry.class.getName());
  private static final String NAME = "meridian-row-expiry";

  private final Database database;
  private Catalog checked = Catalog.EMPTY;

  public RowExpiry(Database database) {
    this.database = database;
  }

  /// Deletes expired rows on this thread until it is interrupted or the SQL database is dropped,
  /// also for policies that are set later.
  ///
  /// @param warnings gets every failure, including missing privileges and outages
  public static void run(Database database, DatabaseId id, Consumer<String> warnings) {
    new ExpiryWorker(database, id, (level, message) -> warnings.accept(message)).run();
  }

  /// Takes the definitions that a session knows. It is cheap while they stay the same.
  @Override
  @SuppressWarnings("ReferenceEquality")
  public void accept(Catalog known) {
    if (known != checked && !ExpiryPolicy.all(known).isEmpty()) {
      database.startOnce(
          NAME + " " + known.database().number(),
          () ->
              Thread.ofPlatform()
                      .daemon()
                      .name(NAME)
                      .start(new ExpiryWorker(database.detached(), known.database(), LOG::log))
                  ::interrupt);
    }
    checked = known;
  }
}
