package meridian.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import meridian.admin.AdminException;
import meridian.directory.Refused;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import org.junit.jupiter.api.Test;

class DispatcherTest {
  @Test
  void aTemporaryRefusalCanBeRetried() {
    AdminException failure =
        Dispatcher.classify(new Refused(ErrorReason.UNAVAILABLE, "not yet"), true);
    assertEquals(503, failure.status());
    assertEquals(69, ExitCode.of(failure.reason()));
  }
}
