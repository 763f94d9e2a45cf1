package meridian.validation;

import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.state.VersionStore;
import meridian.storage.Version;

/// Limits the work of one read request or validation step, so that it does not stall the node's
/// thread (rules S11, S12). The size of the answer is no bound, since a scan also visits deleted
/// keys and keys that are newer than its snapshot.
public final class ScanBudget {
  public static final int KEYS_MAX = 10_000;

  /// The limit on the bytes read, whether or not they are returned.
  private static final long BYTES_MAX = 4L * Limits.PAGE_BYTES_MAX;

  /// What a new search costs, in visited keys.
  private static final int SEARCH_KEYS = 16;

  private final int keysMax;
  private int keys;
  private long bytes;

  public ScanBudget(WorkLimits budgets) {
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

  /// Charges for a scan that resumes at another key.
  void searched() {
    keys += SEARCH_KEYS;
  }

  void spend() {
    keys = Math.max(keys, keysMax);
  }

  /// Wraps a visitor, so that values hidden by range tombstones are charged to this budget.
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
