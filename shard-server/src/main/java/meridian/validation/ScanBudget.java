package meridian.validation;

import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.state.VersionStore;
import meridian.storage.Version;

/// How much work one read request, or one step of a validation, may take of a node's thread (rules
/// S11, S12). A scan also passes deleted keys and keys that are newer than its snapshot, so the
/// size of the answer is no bound.
public final class ScanBudget {
  public static final int KEYS_MAX = 10_000;

  /// Of values that are read, shown or not.
  private static final long BYTES_MAX = 4L * Limits.PAGE_BYTES_MAX;

  private final int keysMax;
  private int keys;
  private long bytes;

  public ScanBudget(Budgets budgets) {
    this(budgets.scanKeysMax());
  }

  public ScanBudget(int keysMax) {
    this.keysMax = keysMax;
  }

  public void visited(long bytesRead) {
    keys++;
    bytes += bytesRead;
  }

  public void visited(Key key, Version version) {
    visited(key.size() + version.value().map(Value::size).orElse(0));
  }

  public void readHidden(int hidden) {
    bytes += hidden;
  }

  /// A visitor whose scan pays for the values that range tombstones hide from it.
  public VersionStore.Visitor metering(VersionStore.Visitor visitor) {
    return new VersionStore.Visitor() {
      @Override
      public boolean visit(Key key, Version version) {
        return visitor.visit(key, version);
      }

      @Override
      public void readHidden(int hidden) {
        ScanBudget.this.readHidden(hidden);
      }
    };
  }

  int keysLeft() {
    return Math.max(0, keysMax - keys);
  }

  public boolean isSpent() {
    return keys >= keysMax || bytes >= BYTES_MAX;
  }
}
