package meridian.federation.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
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

  @Test
  void aReplacedMemberCountsAsUnreachable() {
    Configuration current = TestFederation.configuration(4);
    List<Member> next = new ArrayList<>(current.members());
    next.set(3, TestFederation.member(5));
    assertEquals(
        Optional.empty(), ConfigurationProposals.excessiveMoves(current, current.successor(next)));
    next.set(0, moved(next.getFirst()));
    assertTrue(ConfigurationProposals.excessiveMoves(current, current.successor(next)).isPresent());
  }

  @Test
  void laterRulesWaitUntilAQuorumHasThem() {
    assertTrue(proposing(2, 2).orElseThrow().contains("[org3, org4]"));
    assertEquals(Optional.empty(), proposing(2, 3));
    assertEquals(Optional.empty(), proposing(1, 0));
  }

  private static Optional<String> proposing(int rules, int upgraded) {
    Configuration current = TestFederation.configuration(4);
    return ConfigurationProposals.prematureRules(
        current, current.withRules(rules), server -> server.number() <= upgraded ? 2 : 1);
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
