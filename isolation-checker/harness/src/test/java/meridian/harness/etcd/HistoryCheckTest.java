package meridian.harness.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentLinkedQueue;
import meridian.harness.etcd.EtcdHistory.Answer;
import meridian.harness.etcd.EtcdHistory.Delivery;
import meridian.harness.etcd.EtcdHistory.Entry;
import meridian.harness.etcd.EtcdHistory.Event;
import meridian.harness.etcd.EtcdHistory.Guard;
import meridian.harness.etcd.EtcdHistory.Lease;
import meridian.harness.etcd.EtcdHistory.Read;
import meridian.harness.etcd.EtcdHistory.Request;
import meridian.harness.etcd.EtcdHistory.Watch;
import meridian.harness.etcd.EtcdHistory.Write;
import meridian.harness.workload.Findings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Each test adds one fault to a correct history, in which revision 10 puts `a` and `b` with a
/// lease, 20 and 30 put `c`, and 40 ends the lease. Times are in seconds.
class HistoryCheckTest {
  private static final long SECOND = 1_000_000_000;
  private static final long LEASE = 7;
  private static final Entry A = new Entry("a", "v1", 10, 10, 1, LEASE);
  private static final Entry B = new Entry("b", "v1", 10, 10, 1, LEASE);
  private static final Entry C1 = new Entry("c", "v2", 20, 20, 1, 0);
  private static final Entry C2 = new Entry("c", "v3", 20, 30, 2, 0);
  private static final Event PUT_A = created(A);
  private static final Event PUT_B = created(B);
  private static final Event PUT_C1 = created(C1);
  private static final Event PUT_C2 = new Event(30, "c", Optional.of(C1), Optional.of(C2));
  private static final Event END_A = deleted(40, A);
  private static final Event END_B = deleted(40, B);

  private final EtcdHistory history = new EtcdHistory();

  @BeforeEach
  void recordCorrectHistory() {
    write(new Request("v1", List.of("a", "b"), List.of("x"), LEASE, Optional.empty()), 1, 10);
    write(put("v2", "c"), 3, 20);
    write(guarded("v3", 20), 5, 30);
    lease(5, OptionalLong.empty());
    watch(1, events(PUT_A, PUT_B), events(PUT_C1, PUT_C2), progress(35), events(END_A, END_B));
    read(7, 33, A, B, C2);
  }

  private static Event created(Entry entry) {
    return new Event(entry.modified(), entry.key(), Optional.empty(), Optional.of(entry));
  }

  private static Event deleted(long revision, Entry entry) {
    return new Event(revision, entry.key(), Optional.of(entry), Optional.empty());
  }

  private static Request put(String value, String... keys) {
    return new Request(value, List.of(keys), List.of(), 0, Optional.empty());
  }

  private static Request guarded(String value, long modified) {
    return new Request(value, List.of("c"), List.of(), 0, Optional.of(new Guard("c", modified)));
  }

  private static Answer answer(long revision, long begun) {
    return new Answer(revision, (begun + 1) * SECOND);
  }

  private void write(Request request, long begun, long revision) {
    history
        .writes()
        .add(new Write(request, begun * SECOND, Optional.of(answer(revision, begun)), false));
  }

  private void unanswered(Request request, long begun) {
    history.writes().add(new Write(request, begun * SECOND, Optional.empty(), false));
  }

  private void refused(Request request, long revision) {
    history.writes().add(new Write(request, 0, Optional.of(answer(revision, 100)), true));
  }

  private void read(long begun, long revision, Entry... entries) {
    history
        .reads()
        .add(new Read(begun * SECOND, answer(revision, begun), revision, List.of(entries)));
  }

  private void lease(long renewed, OptionalLong revoked) {
    history.leases().clear();
    history.leases().add(new Lease(LEASE, 4 * SECOND, renewed * SECOND, revoked));
  }

  private static Delivery events(Event... events) {
    return new Delivery(List.of(events).getLast().revision(), List.of(events), 10 * SECOND);
  }

  private static Delivery progress(long revision) {
    return new Delivery(revision, List.of(), 10 * SECOND);
  }

  private void watch(long start, Delivery... deliveries) {
    history.watches().add(new Watch(start, new ConcurrentLinkedQueue<>(List.of(deliveries))));
  }

  private Findings check() {
    var findings = new Findings();
    HistoryCheck.run(history, findings);
    return findings;
  }

  private void assertFinds(String text) {
    var found = check().list();
    assertTrue(found.stream().anyMatch(one -> one.what().contains(text)), found::toString);
  }

  @Test
  void acceptsSparseRevisionsUnknownOutcomesAndResumedWatches() {
    unanswered(put("lost", "d"), 0);
    unanswered(put("late", "d"), 0);
    refused(guarded("stale", 20), 30);
    watch(21, events(PUT_C2, END_A, END_B), events(created(new Entry("d", "late", 50, 50, 1, 0))));
    lease(9, OptionalLong.of(9 * SECOND));
    assertEquals(List.of(), check().list());
    assertEquals(List.of(), check().unknowns());
  }

  @Test
  void refusesASharedRevision() {
    write(put("tie", "d"), 3, 20);
    assertFinds("share revision 20");
  }

  @Test
  void refusesAReadBehindAnEarlierAnswer() {
    read(7, 20, A, B, C1);
    assertFinds("a read got revision 20, although");
  }

  @Test
  void refusesAReadBehindADeliveredEvent() {
    read(11, 35, A, B, C2);
    assertFinds("had seen revision 40");
  }

  @Test
  void refusesAWriteAtTheRevisionOfAnEarlierRead() {
    write(put("v4", "d"), 9, 33);
    assertFinds("a write got revision 33, although");
  }

  @Test
  void refusesALostWrite() {
    write(put("v4", "d"), 3, 21);
    assertFinds("revision 21, which lacks it");
  }

  @Test
  void cannotJudgeAWriteThatNoWatchHasReached() {
    write(put("v4", "d"), 11, 50);
    assertEquals(1, check().unknowns().size());
  }

  @Test
  void refusesAWriteThatTookEffectTwice() {
    watch(
        41,
        events(
            new Event(50, "c", Optional.of(C2), Optional.of(new Entry("c", "v2", 20, 50, 3, 0)))));
    assertFinds("took effect twice");
  }

  @Test
  void refusesAPartOfATransaction() {
    unanswered(put("v4", "d", "e"), 0);
    watch(41, events(created(new Entry("d", "v4", 50, 50, 1, 0))));
    assertFinds("revision 50 has the events");
  }

  @Test
  void refusesAValueThatNobodyHasWritten() {
    watch(41, events(created(new Entry("d", "v4", 50, 50, 1, 0))));
    assertFinds("revision 50 has the events");
  }

  @Test
  void refusesWrongMetadata() {
    unanswered(put("v4", "d"), 0);
    watch(41, events(created(new Entry("d", "v4", 50, 50, 2, 0))));
    assertFinds("revision 50 has the events");
  }

  @Test
  void refusesAWriteWhoseConditionIsFalse() {
    unanswered(guarded("v4", 20), 0);
    watch(
        41,
        events(
            new Event(50, "c", Optional.of(C2), Optional.of(new Entry("c", "v4", 20, 50, 3, 0)))));
    assertFinds("its condition is false");
  }

  @Test
  void refusesARefusalWhoseConditionHolds() {
    refused(guarded("v4", 30), 35);
    assertFinds("its condition holds");
  }

  @Test
  void refusesAReadThatLacksAWriteBelowItsRevision() {
    read(0, 30, A, B, C1);
    assertFinds("a read at revision 30 returned");
  }

  @Test
  void refusesAWatchThatSkipsAnEvent() {
    watch(11, events(PUT_C2));
    assertFinds("went from revision 10 to 30");
  }

  @Test
  void refusesAWatchThatDividesARevision() {
    watch(1, events(PUT_A), events(PUT_B));
    assertFinds("went from revision 0 to 10");
  }

  @Test
  void refusesEventsOutOfOrder() {
    watch(11, events(PUT_C2, PUT_C1));
    assertFinds("revision 20 after revision 30");
  }

  @Test
  void refusesAResumedWatchThatRepeatsAnEvent() {
    watch(21, events(PUT_C1, PUT_C2));
    assertFinds("revision 20 after revision 20");
  }

  @Test
  void refusesProgressThatOvertakesAnEvent() {
    watch(11, progress(25), events(PUT_C1));
    assertFinds("went from revision 10 to 25");
  }

  @Test
  void refusesWatchesThatDisagree() {
    watch(21, events(created(C2)));
    assertFinds("two watches disagree");
  }

  @Test
  void refusesALeaseThatEndsEarly() {
    lease(8, OptionalLong.empty());
    assertFinds("2000 ms before it was due");
  }

  @Test
  void refusesALeaseThatLosesOnlySomeOfItsKeys() {
    history.watches().clear();
    watch(1, events(PUT_A, PUT_B, PUT_C1, PUT_C2, END_A));
    assertFinds("revision 40 has the events");
  }

  @Test
  void judgesEachLeaseThatEndsInOneRevision() {
    var other = new Entry("d", "v4", 38, 38, 1, 8);
    unanswered(new Request("v4", List.of("d"), List.of(), 8, Optional.empty()), 0);
    history.leases().add(new Lease(8, 4 * SECOND, 0, OptionalLong.empty()));
    history.watches().clear();
    watch(
        1, events(PUT_A, PUT_B, PUT_C1, PUT_C2, created(other), END_A, END_B, deleted(40, other)));
    assertEquals(List.of(), check().list());

    history.leases().add(new Lease(8, 4 * SECOND, 9 * SECOND, OptionalLong.empty()));
    assertFinds("lease 8 lost its keys");
  }

  @Test
  void refusesTheDeletionOfAKeyWithoutALease() {
    watch(41, events(deleted(50, C2)));
    assertFinds("revision 50 has the events");
  }
}
