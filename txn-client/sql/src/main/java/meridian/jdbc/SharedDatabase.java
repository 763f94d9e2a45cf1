package meridian.jdbc;

import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.sql.engine.session.StoreErrors;

/// A reference-counted client, shared by all of a process's connections to one address. A
/// connection pool therefore needs only the network streams of one client.
final class SharedDatabase {
  /// The lease counts change only within its atomic updates. Connecting happens outside them, since
  /// it may be slow.
  private static final Map<String, SharedDatabase> BY_ADDRESS = new ConcurrentHashMap<>();

  private final String address;
  private final ReentrantLock connecting = new ReentrantLock();
  private Optional<Database> database = Optional.empty();
  private int leases;

  private SharedDatabase(String address) {
    this.address = address;
  }

  /// A reference to the shared client. Close it exactly once.
  record Lease(SharedDatabase shared, Database database) implements AutoCloseable {
    @Override
    public void close() {
      shared.releaseLease();
    }
  }

  static Lease lease(String address) throws SQLException {
    SharedDatabase shared =
        BY_ADDRESS.compute(
            address,
            (key, known) -> {
              SharedDatabase one = known == null ? new SharedDatabase(key) : known;
              one.leases++;
              return one;
            });
    try {
      return new Lease(shared, shared.connected());
    } catch (MeridianException | IllegalArgumentException e) {
      shared.releaseLease();
      throw Errors.of(StoreErrors.notConnected(e));
    }
  }

  private Database connected() {
    connecting.lock();
    try {
      if (database.isEmpty()) {
        database = Optional.of(Meridian.connect(address, options()));
      }
      return database.get();
    } finally {
      connecting.unlock();
    }
  }

  private static Options options() {
    int seconds = DriverManager.getLoginTimeout();
    Options defaults = Options.defaults();
    return seconds > 0 ? defaults.withConnectTimeout(Duration.ofSeconds(seconds)) : defaults;
  }

  private void releaseLease() {
    if (BY_ADDRESS.compute(address, (key, same) -> --leases == 0 ? null : same) == null) {
      database.ifPresent(Database::close);
    }
  }
}
