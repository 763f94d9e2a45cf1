package meridian.gateway.etcd.lock;

import java.util.Optional;
import meridian.client.Database;
import meridian.client.Watch;
import meridian.gateway.etcd.call.Call;

/// A call that makes any number of small requests, one at a time, and may clean up after its caller
/// has gone. Their memory is not charged, since it would add up until the call ends.
final class LongCall implements Call {
  private final Call call;
  private volatile Optional<Watch> watch = Optional.empty();

  private LongCall(Call call) {
    this.call = call;
  }

  static LongCall of(Call call) {
    var wrapped = new LongCall(call);
    call.whenEnded(() -> wrapped.watch.ifPresent(Watch::close));
    return wrapped;
  }

  /// Replaces the watch that the end of the call closes.
  void closeWhenEnded(Watch next) {
    watch = Optional.of(next);
    if (call.hasEnded()) {
      next.close();
    }
  }

  @Override
  public Database database() {
    return call.database().newSession();
  }

  @Override
  public Optional<String> user() {
    return call.user();
  }

  @Override
  public void charge(long bytes) {}

  @Override
  public boolean hasEnded() {
    return call.hasEnded();
  }

  @Override
  public void whenEnded(Runnable action) {
    call.whenEnded(action);
  }
}
