package meridian;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.dev.DevFederation;
import meridian.dev.FederationPlan;
import meridian.model.Key;
import meridian.model.Value;
import meridian.runtime.Cluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FederationFailoverTest {
  @Test
  void aClientNeverFailsOverToAnotherOrganization(@TempDir Path folder) throws Exception {
    new FederationPlan(4, 1, List.of("local"), Optional.empty(), false, List.of()).create(folder);
    List<Throwable> crashes = new CopyOnWriteArrayList<>();
    Options patient =
        Options.defaults()
            .withTimeout(Duration.ofSeconds(50))
            .withConnectTimeout(Duration.ofSeconds(50));
    Key key = Key.utf8("a");
    try (var federation = new DevFederation(folder, crashes::add)) {
      Cluster.Member own = federation.cluster().nodes().get(2);
      Cluster.Member foreign = federation.cluster().nodes().get(3);
      federation.kill(foreign.id());
      try (Database mixed =
          Meridian.connect(
              own.address() + "," + foreign.address(),
              patient.withTimeout(Duration.ofSeconds(4)))) {
        federation.start(foreign.id());
        federation.kill(own.id());
        try (Database other = federation.connect(foreign.id(), patient)) {
          other.put(key, Value.number(1));
          String error =
              assertThrows(MeridianException.class, () -> mixed.put(key, Value.number(2)))
                  .toString();
          assertEquals(Optional.of(Value.number(1)), other.get(key));
          assertTrue(error.contains("one organization only"), error);
        }
      }
    }
    assertEquals(List.of(), crashes);
  }
}
