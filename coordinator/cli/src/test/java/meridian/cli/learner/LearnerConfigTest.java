package meridian.cli.learner;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.net.HostPort;
import org.junit.jupiter.api.Test;

class LearnerConfigTest {
  @Test
  void listeningBeyondLoopbackRequiresTls() {
    String message =
        assertThrows(
                IllegalArgumentException.class,
                () ->
                    new LearnerConfig(
                        Path.of("copy"),
                        Optional.empty(),
                        List.of(),
                        Optional.empty(),
                        Set.of(),
                        Optional.empty(),
                        Optional.empty(),
                        new HostPort("0.0.0.0", 0),
                        Optional.empty(),
                        List.of()))
            .toString();
    assertTrue(message.contains("add --listen-tls"), message);
  }
}
