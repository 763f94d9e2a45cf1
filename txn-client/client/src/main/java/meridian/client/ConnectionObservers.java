package meridian.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import meridian.history.Recorder;

/// Internal: lets the test harness record the connections that an application opens itself.
/// Consulted once per connection, never per transaction.
public final class ConnectionObservers {
  private static final List<Observer> OBSERVERS = new CopyOnWriteArrayList<>();

  /// Observes the connections to one cluster.
  public interface Observer {
    /// Returns whether a new connection should be observed.
    boolean observes(List<Endpoint> endpoints, Options options);

    /// Returns the recorder that the connection uses instead of the one in its options.
    Recorder recorder(Options options);

    /// Called before the application receives the connection.
    void connected(Database database);
  }

  private ConnectionObservers() {}

  public static void add(Observer observer) {
    OBSERVERS.add(observer);
  }

  public static void remove(Observer observer) {
    OBSERVERS.remove(observer);
  }

  static Optional<Observer> find(List<Endpoint> endpoints, Options options) {
    return OBSERVERS.stream().filter(one -> one.observes(endpoints, options)).findFirst();
  }
}
