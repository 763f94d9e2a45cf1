package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import meridian.federation.entry.Approval;
import meridian.federation.entry.ConfigurationChange;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Quotas;
import meridian.federation.membership.TestFederation;
import meridian.model.ClusterEpoch;
import meridian.model.RequestResults;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.model.Write;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Test;

class ResultSweeperTest {
  private static final long MINUTES = 60_000;

  @Test
  void resultsLastAnHour() {
    var federation = new SimulatedFederation(TestFederation.configuration(4).withRules(2));
    federation.commit(2, results(2, 2_500));
    skip(federation, 58);
    federation.commit(3, results(3, 1));
    assertEquals(2_501, stored(federation));
    skip(federation, 6);
    assertEquals(1, stored(federation));
  }

  @Test
  void theOthersDeleteAFormerMembersResults() {
    Configuration first = TestFederation.configuration(5).withRules(2);
    var federation = new SimulatedFederation(first);
    federation.commit(4, results(4, 1));
    federation.commit(5, results(5, 3));
    assertEquals(4, stored(federation));
    removeFifthMember(federation, first);
    assertEquals(1, stored(federation));
  }

  @Test
  void aFormerMembersResultsCannotUseUpTheOthersQuotas() {
    SortedMap<String, Long> quotas = new TreeMap<>();
    IntStream.rangeClosed(1, 4).forEach(member -> quotas.put("org" + member, 32_768L));
    Configuration first =
        TestFederation.configuration(5).withRules(2).withQuotas(new Quotas(quotas));
    var federation = new SimulatedFederation(first);
    federation.commit(5, results(5, 2_000));
    removeFifthMember(federation, first);
    IntStream.rangeClosed(1, 4).forEach(member -> federation.put(member, "paid", "a"));
    int left = stored(federation);
    skip(federation, 24 * 60);
    assertTrue(stored(federation) < left);
  }

  @Test
  void aNewDiskDoesNotClaimTheEpochOfAFormerMembership() {
    Configuration first = TestFederation.configuration(5).withRules(2);
    var federation = new SimulatedFederation(first);
    ClusterEpoch before = epoch(federation, 5);
    removeFifthMember(federation, first);
    federation.replaceDisk(5, TestFederation.signer(15));
    assertTrue(epoch(federation, 5).mayHaveLostCommitsOf(before));
  }

  private static ClusterEpoch epoch(SimulatedFederation federation, int server) {
    return ((ClientMessage.Welcome) federation.ask(server, ClientMessage.Hello::new)).epoch();
  }

  private static void removeFifthMember(SimulatedFederation federation, Configuration first) {
    Configuration next = first.successor(first.members().subList(0, 4));
    federation.submit(
        1,
        IntStream.rangeClosed(1, 4)
            .<ConfigurationChange>mapToObj(
                member ->
                    Approval.sign(
                        TestFederation.domain(first),
                        next,
                        member,
                        federation.now(),
                        TestFederation.memberSigner(member)))
            .toList());
    federation.run(2_000);
  }

  @Test
  void theReleasedRulesRefuseRequestIds() {
    String reply =
        new SimulatedFederation(TestFederation.configuration(4))
            .commit(1, results(1, 1))
            .toString();
    assertTrue(reply.contains("require `rules: 2`"), reply);
  }

  private static void skip(SimulatedFederation federation, long minutes) {
    federation.skip(minutes * MINUTES);
    federation.run(2_000);
  }

  private static List<Write> results(int organization, int count) {
    return IntStream.range(0, count)
        .mapToObj(id -> RequestResults.key(organization, "", "id" + id))
        .sorted()
        .<Write>map(key -> new Write.Put(key, Value.EMPTY))
        .toList();
  }

  private static int stored(SimulatedFederation federation) {
    federation.run(50);
    List<Value> values = new ArrayList<>();
    federation
        .node(1)
        .replica(new ShardId(1))
        .orElseThrow()
        .state()
        .scan(
            RequestResults.ALL,
            false,
            (_, version) -> {
              version.value().ifPresent(values::add);
              return true;
            });
    return values.size();
  }
}
