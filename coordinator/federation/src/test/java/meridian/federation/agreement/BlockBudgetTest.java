package meridian.federation.agreement;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import meridian.model.NodeId;
import meridian.model.ShardId;
import org.junit.jupiter.api.Test;

class BlockBudgetTest {
  private static final NodeId LEADER = new NodeId(1);
  private static final ShardId A = new ShardId(1);
  private static final ShardId B = new ShardId(2);
  private static final Map<NodeId, Long> ALL = Map.of(LEADER, BlockBudget.ACCEPTED_BYTES_MAX);

  private final BlockBudget budget = new BlockBudget();

  @Test
  void aLeaderExhaustsOnlyItsOwnBudget() {
    budget.setAccepted(A, ALL);
    assertTrue(budget.mayValidate(LEADER), "an honest leader's last block may arrive first");
    budget.setAccepted(B, ALL);
    assertFalse(budget.mayValidate(LEADER));
    assertTrue(budget.mayValidate(new NodeId(2)));
    budget.release(A);
    assertTrue(budget.mayValidate(LEADER));
  }

  @Test
  void shardsProposeInTheOrderInWhichTheyWaited() {
    budget.setAccepted(A, ALL);
    assertFalse(budget.mayPropose(B, LEADER));
    budget.setAccepted(A, Map.of());
    assertFalse(budget.mayPropose(A, LEADER));
    assertTrue(budget.mayPropose(B, LEADER));
    assertTrue(budget.mayPropose(A, LEADER));
  }
}
