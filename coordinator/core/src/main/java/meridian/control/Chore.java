package meridian.control;

import java.time.Duration;
import meridian.directory.Refused;

/// Work that a host repeats on a thread of its own, with a pause after each run.
public record Chore(String name, Duration pause, Work work) {
  /// One run. It is refused, or throws a [meridian.client.MeridianException], when it has to wait.
  public interface Work {
    void run() throws Refused;
  }
}
