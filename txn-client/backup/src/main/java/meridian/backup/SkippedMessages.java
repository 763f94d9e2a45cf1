package meridian.backup;

import java.io.PrintWriter;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import meridian.model.Key;
import meridian.model.PeerKeys;

/// Selects the keys that a copy must not write into a federation, which would take them for
/// messages of a peer, or send them again. Anywhere else they are ordinary keys.
public final class SkippedMessages implements Predicate<Key> {
  private final BooleanSupplier isFederation;
  private final PrintWriter err;
  private Optional<Boolean> skips = Optional.empty();

  /// @param isFederation asks the target, at the first such key
  public SkippedMessages(BooleanSupplier isFederation, PrintWriter err) {
    this.isFederation = isFederation;
    this.err = err;
  }

  @Override
  public boolean test(Key key) {
    return PeerKeys.isMessage(key) && skipsFrom(key);
  }

  private synchronized boolean skipsFrom(Key first) {
    if (skips.isEmpty()) {
      skips = Optional.of(isFederation.getAsBoolean());
      if (skips.get()) {
        err.printf(
                "warning: keys of messages between federations are skipped, such as %s: restore with --under to read them%n",
                first)
            .flush();
      }
    }
    return skips.get();
  }
}
