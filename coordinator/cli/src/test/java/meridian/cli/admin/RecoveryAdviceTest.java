package meridian.cli.admin;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import meridian.admin.RecoveryReport;
import org.junit.jupiter.api.Test;

/// The choice between the survivors and a backup.
class RecoveryAdviceTest {
  private static RecoveryAdvice advice(long survivorsMillis, long backupMillis) {
    return advice(survivorsMillis, survivorsMillis, backupMillis);
  }

  private static RecoveryAdvice advice(long survivorsMillis, long newestMillis, long backupMillis) {
    return new RecoveryAdvice(
        new RecoveryReport(
            true,
            List.of(),
            Optional.of(survivorsMillis),
            newestMillis,
            Optional.empty(),
            "",
            List.of()),
        Optional.of(Instant.ofEpochMilli(backupMillis)));
  }

  @Test
  void aBackupIsPreferredIfItIsNewerOrKeysAreLost() {
    assertTrue(advice(60_000, 90_000).isBackupNewer());
    assertTrue(advice(0, 30_000).isBackupNewer());
    assertFalse(advice(60_000, 30_000).isBackupNewer());
    assertFalse(advice(60_000, 60_500).isBackupNewer(), "the closed timestamp trails the commits");
  }

  @Test
  void aBackupIsNotPreferredIfAnotherShardHasLaterCommits() {
    for (long kept : List.of(0L, 60_000L)) {
      RecoveryAdvice advice = advice(kept, 7_200_000, 90_000);
      assertFalse(advice.isBackupNewer());
      assertTrue(advice.text().contains("loses their later commits"));
    }
  }
}
