package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.LeaseId;
import meridian.model.LeaseSpace;
import meridian.model.Value;
import org.junit.jupiter.api.Test;

/// Rule X7: leases that cannot be ended do not delay the others.
class ExpiredLeaseRevokerTest extends SessionFixture {
  private long granted;

  private List<LeaseId> expired(int count, Key... keys) {
    List<LeaseId> leases =
        IntStream.range(0, count).mapToObj(i -> new LeaseId("", granted++)).toList();
    transact(
        attempt -> {
          for (LeaseId lease : leases) {
            attempt.put(LeaseSpace.state(lease), Value.number(10_000));
            for (Key key : keys) {
              attempt.put(LeaseSpace.attachment(lease, key), Value.wrap(key.toByteArray()));
            }
          }
          attempt.commit();
        });
    world.run(SECOND);
    assertEquals(leases, remaining(leases));
    return leases;
  }

  private List<LeaseId> remaining(List<LeaseId> leases) {
    return leases.stream().filter(id -> store.value(LeaseSpace.state(id)).isPresent()).toList();
  }

  private void reap(int seconds) {
    List<LeaseId> all =
        IntStream.range(0, (int) granted).mapToObj(i -> new LeaseId("", i)).toList();
    for (int pass = 0; pass < 4 * seconds; pass++) {
      session.expiredLeases().addAll(remaining(all));
      world.run(SECOND / 4);
    }
  }

  @Test
  void leasesOnAnUnavailableShardDelayNoOthers() {
    List<LeaseId> blocked = expired(110, A, Z);
    List<LeaseId> simultaneous = expired(3, Z);
    world.ignore(
        request ->
            request instanceof ClientMessage.Read read
                && read.ranges().stream().anyMatch(range -> range.keys().start().startsWith(A)));
    reap(1);
    assertEquals(List.of(), remaining(simultaneous));
    reap(10);
    List<LeaseId> later = expired(3);
    reap(1);
    assertEquals(List.of(), remaining(later));
    assertEquals(blocked, remaining(blocked));
    world.ignore(request -> false);
    reap(10);
    assertEquals(List.of(), remaining(blocked));
  }

  @Test
  void aCommitThatHangsHoldsNoOtherLease() {
    expired(5, Z);
    List<LeaseId> blocked = expired(10, A);
    List<LeaseId> others = expired(20, Z);
    world.ignore(
        request ->
            request instanceof ClientMessage.Commit commit
                && commit.writes().stream()
                    .anyMatch(
                        write ->
                            blocked.stream().map(LeaseSpace::state).anyMatch(write.key()::equals)));
    reap(1);
    assertEquals(List.of(), remaining(others));
    assertEquals(blocked, remaining(blocked));
    world.ignore(request -> false);
    reap(10);
    assertEquals(List.of(), remaining(blocked));
  }

  @Test
  void aShardThatFailsAfterTheProbesCostsOneTimeout() {
    List<LeaseId> blocked = expired(50, A);
    List<LeaseId> others = expired(20, Z);
    var isDown = new AtomicBoolean();
    world.ignore(
        request -> {
          if (!(request instanceof ClientMessage.Read read)) {
            return false;
          }
          Key key = read.ranges().getFirst().keys().start();
          isDown.compareAndSet(false, key.equals(A));
          return isDown.get() && key.startsWith(A);
        });
    reap(7);
    assertEquals(List.of(), remaining(others));
    assertEquals(blocked, remaining(blocked));
  }

  @Test
  void anUnreadableKeyHoldsNoOtherLease() {
    expired(5, Z);
    List<LeaseId> unreadable = expired(1, A);
    List<LeaseId> others = expired(20, Z);
    world.ignore(
        request ->
            request instanceof ClientMessage.Read read
                && read.ranges().stream().anyMatch(range -> range.keys().contains(A)));
    reap(30);
    assertEquals(List.of(), remaining(others));
    assertEquals(unreadable, remaining(unreadable));
  }

  @Test
  void aLeaseThatFailsToEndIsReportedUntilItEnds() {
    LeaseId lease = expired(1, A).getFirst();
    world.ignore(request -> request instanceof ClientMessage.Read);
    reap(1);
    assertEquals(Optional.empty(), ExpiredLeaseScanner.takeFailure(session));
    reap(10);
    assertTrue(ExpiredLeaseScanner.takeFailure(session).orElseThrow().contains(lease.toString()));
    world.ignore(request -> false);
    reap(10);
    assertTrue(ExpiredLeaseScanner.takeFailure(session).isPresent());
    reap(1);
    assertEquals(Optional.empty(), ExpiredLeaseScanner.takeFailure(session));
  }

  @Test
  void leasesWithoutLocksCostTheLockReleaserNoRequestToALeader() {
    List<LeaseId> leases = expired(50, A);
    List<ClientMessage.Request> requests = new ArrayList<>();
    world.ignore(request -> !requests.add(request));
    var releaser = new ExpiredLeaseLockReleaser(session);
    for (int pass = 0; pass < 2; pass++) {
      session.tick(world.nowMicros());
      releaser.found(leases);
      world.run(SECOND);
    }
    assertEquals(leases.size(), requests.size());
    assertTrue(
        requests.stream()
            .allMatch(
                request ->
                    request instanceof ClientMessage.Read read
                        && read.mode() == Reading.Mode.NEAREST));
  }

  /// A stale list could omit an unavailable key, whose deletion would then block the lease's locks.
  @Test
  void aProbeDoesNotRelyOnAStaleReplica() {
    LeaseId lease = expired(1, A).getFirst();
    world.ignore(
        request ->
            request instanceof ClientMessage.Read read && read.mode() == Reading.Mode.NEAREST);
    List<Boolean> answers = new ArrayList<>();
    LeaseShardAvailabilityProbe.run(session, lease, answers::add);
    world.run(SECOND);
    assertEquals(List.of(true), answers);
  }
}
