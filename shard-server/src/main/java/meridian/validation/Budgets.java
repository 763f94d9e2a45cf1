package meridian.validation;

/// Bounds on a participant's work and memory. The simulator shrinks them, so that short runs reach
/// them.
///
/// @param scanKeysMax most keys that one read request or one step of a validation visits (rules
///   S11, S12)
/// @param horizonSamplesMax most points in the past that the horizon can move to (rule G5)
public record Budgets(int scanKeysMax, int horizonSamplesMax) {
  public static final Budgets DEFAULT = new Budgets(ScanBudget.KEYS_MAX, 600);
}
