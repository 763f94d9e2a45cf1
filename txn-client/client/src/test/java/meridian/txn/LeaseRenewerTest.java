package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import meridian.model.LeaseId;
import org.junit.jupiter.api.Test;

/// Tests lease renewal in virtual time: a client gives a lease up before it can expire on the
/// servers (rule X8).
class LeaseRenewerTest extends SessionFixture {
  private final List<LeaseId> lost = new ArrayList<>();

  private List<LeaseId> grant(int count) {
    List<LeaseId> leases = IntStream.range(0, count).mapToObj(i -> new LeaseId("", i)).toList();
    transact(
        attempt -> {
          leases.forEach(id -> LeaseOperations.grant(attempt, id, 10_000));
          attempt.commit();
        });
    leases.forEach(
        id -> session.keepAlives().begin(id, 10_000, world.nowMicros(), () -> lost.add(id)));
    world.run(SECOND);
    return leases;
  }

  private void run(long millis, boolean isMute) {
    IntStream.range(0, 2).forEach(i -> world.coordinator(i).mute(isMute));
    world.run(millis * 1_000);
  }

  @Test
  void aLateRenewalCountsFromWhenItBegan() {
    List<LeaseId> leases = grant(1);
    run(2_600, true); // The renewal begins at 3.4 s.
    run(2_900, false);
    run(5_700, true);
    assertEquals(List.of(), lost);
    run(300, true);
    assertEquals(leases, lost);
  }

  @Test
  void leasesShareTheirRenewalsAndARevokedOneIsLost() {
    List<LeaseId> leases = grant(100);
    transact(
        attempt -> LeaseOperations.end(attempt, leases.getFirst(), 1, answer -> attempt.commit()));
    long before = session.mint().sequence();
    world.run(20 * SECOND);
    assertEquals(leases.subList(0, 1), lost);
    assertEquals(6, session.mint().sequence() - before - 1);
  }

  /// X7: the reaper's search may have been stale, so it checks again before it ends a lease that
  /// may have been renewed.
  @Test
  void aLeaseThatIsKeptAliveIsNotReaped() {
    LeaseId lease = grant(1).getFirst();
    transact(
        attempt -> LeaseOperations.endIfExpired(attempt, lease, 1, answer -> attempt.commit()));
    world.run(10 * SECOND);
    assertEquals(List.of(), lost);
  }

  @Test
  void aLeaseOutlivesACoordinatorThatHangs() {
    grant(1);
    world.coordinator(0).mute(true);
    world.run(60 * SECOND);
    assertEquals(List.of(), lost);
  }
}
