package meridian.participant.read;

import static meridian.participant.LeaderFixture.SHARD;
import static meridian.participant.LeaderFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import meridian.commit.CoordinatorMessage.ReadReply;
import meridian.commit.ParticipantMessage.ReadRequest;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.TxnId;
import meridian.participant.LeaderFixture;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

/// A leader answers each key of a group as if it had been read alone (rule S31).
final class ReadGroupTest {
  private final LeaderFixture fixture = new LeaderFixture();

  private void read(String... keys) {
    List<Reading.Range> ranges = Stream.of(keys).map(Key::utf8).map(Reading.Range::point).toList();
    fixture.ask(ReadRequest.ofGroup(SHARD, 3, 1, ranges, Reading.Mode.STRICT));
  }

  /// Returns the values in each new reply, all of which must be strict.
  private List<List<String>> replies() {
    List<ReadReply> replies = fixture.take(ReadReply.class);
    assertTrue(replies.stream().allMatch(ReadReply::strong));
    return replies.stream()
        .map(
            reply ->
                reply.pages().stream()
                    .flatMap(page -> page.rows().stream())
                    .map(row -> row.value().toUtf8())
                    .toList())
        .toList();
  }

  @Test
  void aGroupIsAnsweredOnceAMajorityConfirmsTheLeader() {
    fixture.written("a", "1");
    fixture.written("b", "2");
    read("b", "a");
    assertEquals(List.of(), replies());
    fixture.confirm();
    assertEquals(List.of(List.of("2", "1")), replies());
  }

  @Test
  void onlyTheKeyOfAnUndecidedWriterWaits() {
    fixture.written("a", "1");
    fixture.written("b", "old");
    fixture.written("c", "3");
    TxnId writer = fixture.prepared(fixture.txn(), List.of(), put("b", "new")).txn();
    read("a", "b", "c");
    fixture.confirm();
    assertEquals(List.of(List.of("1", "3")), replies());
    fixture.commit(writer, fixture.ts(writer));
    assertEquals(List.of(List.of("new")), replies());
  }

  @Test
  void aLaterWriterDelaysNoGroup() {
    fixture.written("a", "1");
    fixture.written("b", "2");
    read("a", "b");
    fixture.prepared(fixture.txn(), List.of(), put("b", "new"));
    fixture.confirm();
    assertEquals(List.of(List.of("1", "2")), replies());
  }

  @Test
  void aLargeValueDoesNotCutOffTheOtherKeys() {
    String large = "v".repeat(Limits.PAGE_BYTES_MAX);
    fixture.written("a", large);
    fixture.written("b", "2");
    read("a", "b");
    fixture.confirm();
    assertTrue(List.of(List.of(large), List.of("2")).equals(replies()));
  }
}
