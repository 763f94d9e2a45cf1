package meridian.sql.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import meridian.sql.Local;
import org.junit.jupiter.api.Test;

class SharedSequencesTest {
  private long nanos;

  /// Finding another counter makes the block trusted again, but only because it is empty.
  @Test
  void aSlowStatementReturnsNoValuesToADiscardedBlock() throws SQLException {
    try (var local = new Local(100)) {
      var shared = new SharedSequences(() -> nanos);
      SharedSequences.Taken all = shared.take(local.database().withReservedKeys(), 1, 8, 8);
      nanos += Duration.ofSeconds(2).toNanos();
      assertEquals(Optional.empty(), shared.takeIdle(1, 1, Optional.empty()));
      all.returner().accept(4);
      assertEquals(Optional.empty(), shared.takeReserved(1, 1));
    }
  }
}
