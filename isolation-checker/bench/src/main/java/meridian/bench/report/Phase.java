package meridian.bench.report;

/// What preceded a measurement at a fixed rate. A store's tail latency can differ greatly between
/// the two.
public enum Phase {
  /// A closed loop has just ended, and the store is still flushing and collecting its writes.
  AFTER_SATURATION("after saturation"),
  /// The rate has been constant for a while.
  STEADY("steady");

  private final String title;

  Phase(String title) {
    this.title = title;
  }

  public String title() {
    return title;
  }
}
