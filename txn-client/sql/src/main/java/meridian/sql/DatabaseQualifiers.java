package meridian.sql;

import java.util.Optional;
import java.util.function.Predicate;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;
import meridian.sql.h2.Engine;

/// Decides whether `x` in `x.public.t` means a session's database. As in earlier releases, every
/// name does until a database is created.
final class DatabaseQualifiers implements Predicate<String> {
  /// What JDBC's metadata calls every database. Tools qualify names with it.
  private static final String JDBC_CATALOG = "unnamed";

  /// The first CREATE DATABASE changes the catalog's version, and so ends the acceptance.
  private record Accepted(String name, long version) {}

  private final Database kv;
  private final Engine engine;
  private final DatabaseId own;
  private Optional<Accepted> last = Optional.empty();

  DatabaseQualifiers(Database kv, Engine engine, DatabaseId own) {
    this.kv = kv;
    this.engine = engine;
    this.own = own;
  }

  @Override
  public boolean test(String name) {
    Optional<Accepted> asked = Optional.of(new Accepted(name, engine.catalog().version()));
    if (!asked.equals(last) && isOwn(name)) {
      last = asked;
    }
    return asked.equals(last);
  }

  private boolean isOwn(String name) {
    return kv.read(
        ReadOptions.STRICT,
        tx ->
            Databases.find(tx, name)
                .map(own::equals)
                .orElseGet(() -> name.equalsIgnoreCase(JDBC_CATALOG) || Databases.isAlone(tx)));
  }
}
