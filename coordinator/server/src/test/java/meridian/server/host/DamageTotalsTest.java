package meridian.server.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import meridian.model.ShardId;
import meridian.server.host.DamageTotals.Counts;
import org.junit.jupiter.api.Test;

class DamageTotalsTest {
  private static final ShardId S1 = new ShardId(1);
  private static final ShardId S2 = new ShardId(2);

  @Test
  void theTotalsKeepTheCountsOfRemovedAndReplacedReplicas() {
    var damage = new DamageTotals();
    damage.observe(Map.of(S1, new Counts(5, 3), S2, new Counts(2, 1)));
    damage.observe(Map.of(S1, new Counts(6, 3), S2, new Counts(2, 1)));
    assertEquals(new Counts(8, 4), damage.totals());

    damage.observe(Map.of(S2, new Counts(2, 1)));
    assertEquals(new Counts(8, 4), damage.totals());

    damage.observe(Map.of(S1, new Counts(7, 4), S2, new Counts(1, 0)));
    assertEquals(new Counts(16, 8), damage.totals());
  }
}
