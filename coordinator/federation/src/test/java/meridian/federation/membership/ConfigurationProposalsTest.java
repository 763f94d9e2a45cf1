package meridian.federation.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConfigurationProposalsTest {
  @Test
  void aChangeMovesNoMoreMembersThanMayFail() {
    assertEquals(Optional.empty(), moving(1, 4));
    assertTrue(moving(2, 4).orElseThrow().contains("[org1, org2]"));
    assertEquals(Optional.empty(), moving(2, 7));
    assertTrue(moving(3, 7).isPresent());
  }

  private static Optional<String> moving(int moved, int members) {
    Configuration current = TestFederation.configuration(members);
    List<Member> next =
        current.members().stream().map(one -> one.number() <= moved ? moved(one) : one).toList();
    return ConfigurationProposals.excessiveMoves(current, current.successor(next));
  }

  private static Member moved(Member member) {
    Server old = member.servers().getFirst();
    return member.withServers(
        List.of(new Server(old.id(), old.key(), old.region(), "elsewhere", 0, 0)));
  }
}
