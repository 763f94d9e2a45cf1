package meridian.admin;

import java.time.Duration;
import java.util.Optional;
import meridian.directory.Automation;

/// The thresholds of automatic changes. Zero disables one, and an absent one stays unchanged.
public record AutomationSettings(
    Optional<Long> replaceAfterMillis,
    boolean balances,
    Optional<Long> splitBytes,
    Optional<Long> splitLoad,
    Optional<Long> mergeAfterMillis)
    implements Request {
  public static AutomationSettings of(Automation all) {
    return new AutomationSettings(
        Optional.of(all.replaceAfter().toMillis()),
        all.balances(),
        Optional.of(all.splitBytes()),
        Optional.of(all.splitLoad()),
        Optional.of(all.mergeAfter().toMillis()));
  }

  /// Treats absent thresholds as disabled.
  public Automation toAutomation() {
    return applyTo(new Automation(Duration.ZERO, false, 0, 0, Duration.ZERO));
  }

  public Automation applyTo(Automation before) {
    return new Automation(
        replaceAfterMillis.map(Duration::ofMillis).orElse(before.replaceAfter()),
        balances,
        splitBytes.orElse(before.splitBytes()),
        splitLoad.orElse(before.splitLoad()),
        mergeAfterMillis.map(Duration::ofMillis).orElse(before.mergeAfter()));
  }
}
