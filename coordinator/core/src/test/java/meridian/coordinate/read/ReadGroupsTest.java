package meridian.coordinate.read;

import static meridian.coordinate.CoordinatorFixture.A;
import static meridian.coordinate.CoordinatorFixture.B;
import static meridian.coordinate.CoordinatorFixture.CLIENT;
import static meridian.coordinate.CoordinatorFixture.GENERATION;
import static meridian.coordinate.CoordinatorFixture.LOW;
import static meridian.coordinate.CoordinatorFixture.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage.ReadRequest;
import meridian.coordinate.CoordinatorFixture;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.entry.Ballot;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.Effects;
import meridian.storage.Feature;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import meridian.txn.Turns;
import org.junit.jupiter.api.Test;

/// A coordinator sends the point reads of one turn to each shard as one request (rule S30).
final class ReadGroupsTest {
  private static final long TIMEOUT_MICROS = 30_000_000;

  private final CoordinatorFixture fixture = new CoordinatorFixture();

  private static ClientMessage.Read read(long id, Reading.Mode mode, String... keys) {
    List<Reading.Range> ranges = Stream.of(keys).map(k -> Reading.Range.point(key(k))).toList();
    return new ClientMessage.Read(id, ranges, mode, TIMEOUT_MICROS);
  }

  private static ClientMessage.Read strict(long id, String key) {
    return read(id, Reading.Mode.STRICT, key);
  }

  private List<ReadRequest> turn(ClientMessage.Read... reads) {
    fixture.together(CLIENT, List.of(reads));
    return fixture.take(ReadRequest.class);
  }

  private static List<Integer> sizes(List<ReadRequest> requests) {
    return requests.stream().map(request -> request.ranges().size()).toList();
  }

  /// Answers some keys of a request. Each has itself as its value.
  private void reply(ReadRequest request, boolean strong, String... keys) {
    List<Reading.Page> pages =
        Stream.of(keys)
            .map(
                k ->
                    new Reading.Page(
                        request.shard(),
                        GENERATION,
                        1,
                        KeyRange.point(key(k)),
                        List.of(new Reading.Row(key(k), Value.utf8(k), new Timestamp(k.charAt(0)))),
                        Optional.empty()))
            .toList();
    fixture.from(
        A,
        new CoordinatorMessage.ReadReply(
            request.shard(),
            request.id(),
            pages,
            strong,
            Ballot.ZERO,
            Timestamp.ZERO,
            Turns.Answer.NONE));
  }

  /// Describes each new answer by its request's id and its values.
  private List<String> answers() {
    return fixture.take(ClientMessage.ReadDone.class).stream()
        .map(
            done ->
                done.id()
                    + ":"
                    + done.results().stream()
                        .map(one -> one.pages().getFirst().rows().getFirst().value().toUtf8())
                        .toList())
        .toList();
  }

  private List<NodeId> recipients() {
    return fixture.sent.stream()
        .filter(send -> send.message() instanceof ReadRequest)
        .map(send -> send.to())
        .toList();
  }

  @Test
  void aStalledShardOrKeyDelaysNoOtherRead() {
    List<ReadRequest> groups = turn(strict(1, "a"), strict(2, "x"), strict(3, "b"), strict(4, "c"));
    assertEquals(List.of(3, 1), sizes(groups));
    reply(groups.getFirst(), true, "a", "c");
    assertEquals(List.of("1:[a]", "4:[c]"), answers());
    reply(groups.getFirst(), true, "a", "c");
    assertEquals(List.of(), answers());
    reply(groups.getFirst(), true, "b");
    reply(groups.getLast(), true, "x");
    assertEquals(List.of("3:[b]", "2:[x]"), answers());
    assertTrue(fixture.coordinator.isIdle());
  }

  @Test
  void aMemberIsOnlyAsStrictAsItsReplyAndRevealsOnlyItsVersion() {
    ReadRequest group = turn(strict(1, "a"), strict(2, "b"), strict(3, "c")).getFirst();
    reply(group, true, "a", "c");
    reply(group, false, "b");
    List<ClientMessage.ReadDone> done = fixture.take(ClientMessage.ReadDone.class);
    assertEquals(List.of(true, true, false), done.stream().map(one -> one.strong()).toList());
    assertEquals(new Timestamp('a'), done.getFirst().revealed());
  }

  @Test
  void aReadOfSeveralShardsIsAnsweredOnceWithAllItsKeys() {
    List<ReadRequest> groups =
        turn(read(1, Reading.Mode.NEAREST, "x", "a"), read(2, Reading.Mode.NEAREST, "a"));
    reply(groups.getLast(), false, "a", "a");
    assertEquals(List.of("2:[a]"), answers());
    reply(groups.getFirst(), false, "x");
    assertEquals(List.of("1:[x, a]"), answers());
  }

  @Test
  void everyShardRequestNamesTheReadsThatItServes() {
    long group = turn(strict(1, "a"), strict(2, "b")).getFirst().id();
    long lone = turn(strict(3, "c")).getFirst().id();
    assertEquals(
        List.of(
            new Effects.ReadCause(group, CLIENT, 1),
            new Effects.ReadCause(group, CLIENT, 2),
            new Effects.ReadCause(lone, CLIENT, 3)),
        fixture.readCauses);
  }

  @Test
  void aLoneReadLeavesInItsOwnTurn() {
    assertFalse(turn(strict(1, "a")).getFirst().isGroup());
  }

  @Test
  void aStrictReadOfSeveralKeysJoinsNoGroup() {
    List<ReadRequest> requests = turn(read(1, Reading.Mode.STRICT, "a", "b"), strict(2, "c"));
    assertEquals(List.of(2, 1), sizes(requests));
    assertFalse(requests.getFirst().isGroup());
  }

  @Test
  void noGroupIsSentUntilTheUpgradeIsFinished() {
    fixture.unused.add(Feature.VERSION_6);
    assertEquals(List.of(1, 1), sizes(turn(strict(1, "a"), strict(2, "b"))));
  }

  @Test
  void aGroupIsBounded() {
    ClientMessage.Read[] reads =
        IntStream.range(0, ReadGroups.GROUP_KEYS_MAX + 2)
            .mapToObj(i -> strict(i, "a" + i))
            .toArray(ClientMessage.Read[]::new);
    assertEquals(List.of(ReadGroups.GROUP_KEYS_MAX, 2), sizes(turn(reads)));
  }

  @Test
  void theMembersOfARefusedGroupContinueAlone() {
    ReadRequest group = turn(strict(1, "a"), strict(2, "b"), strict(3, "c")).getFirst();
    reply(group, true, "b");
    fixture.from(A, CoordinatorMessage.ReadRefused.damaged(LOW, group.id(), true));
    List<ReadRequest> alone = fixture.take(ReadRequest.class);
    assertEquals(List.of(1, 1), sizes(alone));
    reply(group, true, "a");
    reply(alone.getLast(), true, "c");
    assertEquals(List.of("2:[b]", "3:[c]"), answers());
    assertEquals(List.of(), fixture.take(ClientMessage.Refused.class));
  }

  @Test
  void theMembersFollowANewLeaderAtOnce() {
    ReadRequest group = turn(strict(1, "a"), strict(2, "b")).getFirst();
    fixture.from(
        A, new CoordinatorMessage.NotLeader(LOW, new Ballot(2, B), Optional.empty(), group.id()));
    assertEquals(List.of(B, B), recipients());
  }

  @Test
  void theMembersOfALateGroupTryAnotherReplica() {
    turn(strict(1, "a"), strict(2, "b"));
    fixture.pass(CoordinatorLimits.DEFAULT.readMicros());
    assertEquals(List.of(B, B), recipients());
  }

  @Test
  void eachMemberKeepsItsDeadline() {
    var hurried = new ClientMessage.Read(1, strict(1, "a").ranges(), Reading.Mode.STRICT, 30_000);
    turn(hurried, strict(2, "b"));
    fixture.pass(40_000);
    assertEquals(
        List.of(1L), fixture.take(ClientMessage.Refused.class).stream().map(r -> r.id()).toList());
    reply(fixture.take(ReadRequest.class).getLast(), true, "b");
    assertEquals(List.of("2:[b]"), answers());
  }
}
