package meridian.coordinate;

/// What a coordinator has committed since it started.
///
/// @param all transactions with at least one participant
/// @param fast those among them of which every participant was proven on the fast path
public record Committed(long all, long fast) {
  public static final Committed NOTHING = new Committed(0, 0);

  Committed plus(boolean isFast) {
    return new Committed(all + 1, fast + (isFast ? 1 : 0));
  }
}
