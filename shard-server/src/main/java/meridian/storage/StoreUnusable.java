package meridian.storage;

/// A store that must not be opened: it belongs to somebody else, is in use, or has lost what its
/// node cannot do without. The message names the place, the fault and the remedy.
public final class StoreUnusable extends RuntimeException {
  /// The last remedy in an error message, with its condition.
  public static final String START_EMPTY =
      "check that each shard of this node has other replicas. Move the data directory away and"
          + " start again only then: the node copies its data from the other replicas, once all of them"
          + " are up.";

  private static final long serialVersionUID = 1;

  /// What is damaged, if something is.
  private final String damage;

  public StoreUnusable(String message) {
    super(message);
    this.damage = "";
  }

  public StoreUnusable(String message, Throwable cause) {
    super(message, cause);
    this.damage = "";
  }

  private StoreUnusable(String fault, String remedy) {
    super(fault + remedy);
    this.damage = fault;
  }

  /// A store that is there and this node's own, and cannot be read any more.
  public static StoreUnusable damaged(String fault) {
    return new StoreUnusable(
        fault, ". Restore a complete copy from the node's last stop, or " + START_EMPTY);
  }

  /// Whether it is damaged, and not just missing, in use or somebody else's: then the node may do
  /// without it where others have all that it had.
  public boolean isDamage() {
    return !damage.isEmpty();
  }

  /// The fault without the remedy.
  public String damage() {
    return damage;
  }
}
