package meridian.storage;

import java.lang.reflect.Proxy;
import java.util.Optional;

/// Ends a flush between two reads of one step, as the state thread of a server may at any time.
public final class RacingFlush {
  private final StateStore store;
  private Optional<StateFlush> pending = Optional.empty();
  private Optional<CorruptRecord> damage = Optional.empty();
  private int readsLeft;

  public RacingFlush(StateStore store) {
    this.store = store;
  }

  /// Reads the store, and counts the reads.
  public StateReader reader() {
    return (StateReader)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {StateReader.class},
            (proxy, method, arguments) -> {
              if (readsLeft-- == 0) {
                if (damage.isPresent()) {
                  throw damage.get();
                }
                end();
              }
              return method.invoke(store, arguments);
            });
  }

  /// Starts a flush that ends after a number of reads.
  public void endAfter(int reads, StateFlush flush) {
    pending = Optional.of(flush);
    readsLeft = reads;
  }

  /// Fails one read after a number of others, as when the cache has dropped a damaged version.
  public void failAfter(int reads, CorruptRecord met) {
    damage = Optional.of(met);
    readsLeft = reads;
  }

  /// Ends the flush now, unless it has ended. No read fails after that.
  public void end() {
    damage = Optional.empty();
    pending.ifPresent(store::flush);
    pending = Optional.empty();
  }
}
