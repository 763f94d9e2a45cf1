package meridian.ledger.learner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import meridian.ledger.dispersal.HeadsAdvertisement;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.Head;
import meridian.ledger.format.Signature;
import meridian.ledger.format.SignerHandover;
import meridian.ledger.format.TestChain;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.Now;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

class LearnerTest {
  private static final KeyRange LOW = KeyRange.of(Key.EMPTY, Key.utf8("m"));
  private static final KeyRange HIGH = KeyRange.from(Key.utf8("m"));
  private final LearnerFixture fixture = new LearnerFixture();

  private static Timestamp ts(long millis) {
    return Timestamp.ofMillis(millis);
  }

  private static ChainRecord put(String key, long millis, String value) {
    return new ChainRecord.Written(Key.utf8(key), ts(millis), Optional.of(Value.utf8(value)));
  }

  private static ChainRecord row(String key, long millis, String value) {
    return new ChainRecord.Row(Key.utf8(key), ts(millis), Optional.of(Value.utf8(value)));
  }

  private static ChainRecord add(String key, long millis, long delta) {
    return new ChainRecord.Added(Key.utf8(key), ts(millis), delta);
  }

  private static String number(long value) {
    return Value.number(value).toUtf8();
  }

  private void shows(String expected) {
    fixture.follow();
    assertEquals(expected, fixture.read());
  }

  private String readAt(long millis) {
    return fixture.read(Reading.Mode.NEAREST, ts(millis), false);
  }

  private void warned(String text) {
    assertTrue(fixture.warnings.toString().contains(text), fixture.warnings::toString);
  }

  @Test
  void aLiarCostsNoExtraBytesAndOneCorrectServerSuffices() {
    TestChain chain = fixture.chain(1, KeyRange.ALL);
    chain.put("a", "x".repeat(100_000));
    chain.put("a", "1");
    fixture.garbling.add("1");
    shows("a=1");
    assertTrue(fixture.shareBytes < 100_000 * 1.5 * 1.05);
    fixture.silent.add("2");
    chain.put("a", "2");
    shows("a=2");
    assertEquals(Set.of("n1 at 1"), fixture.named);
  }

  @Test
  void aTransactionIsVisibleOnlyWhenAllShardsHaveClosedIt() {
    fixture.chain(1, LOW).append(ts(20), put("a", 5, "old"), put("a", 15, "new"));
    shows("UNAVAILABLE");
    TestChain high = fixture.chain(2, HIGH);
    high.append(ts(10), put("z", 5, "old"));
    shows("a=old z=old");
    assertEquals("UNAVAILABLE", readAt(15));
    high.append(ts(20), put("z", 15, "new"));
    shows("a=new z=new");
    assertEquals("z=old a=old", fixture.read(Reading.Mode.NEAREST, ts(14), true));
    assertEquals("INVALID_ARGUMENT", fixture.read(Reading.Mode.STRICT, Timestamp.ZERO, false));
  }

  @Test
  void keysStayReadableThroughASplitAndAMerge() {
    TestChain source = fixture.chain(1, KeyRange.ALL);
    source.append(ts(10), put("a", 5, "1"), put("z", 5, "1"));
    shows("a=1 z=1");
    source.append(ts(20), new ChainRecord.Owns(LOW, ts(0)));
    shows("a=1 z=1");
    // The previous release also records the removal of each key.
    source.append(ts(20), new ChainRecord.Row(Key.utf8("z"), ts(5).next(), Optional.empty()));
    shows("a=1 z=1");
    TestChain target = fixture.chain(2, KeyRange.NONE);
    target.append(ts(30), row("z", 5, "1"), new ChainRecord.Owns(HIGH, ts(8)), put("z", 18, "2"));
    shows("a=1 z=2");
    assertEquals("SNAPSHOT_TOO_OLD", readAt(7));
    source.append(ts(35), new ChainRecord.Owns(KeyRange.NONE, ts(0)));
    shows("a=1 z=2");
    target.append(
        ts(50), row("a", 5, "1"), new ChainRecord.Owns(KeyRange.ALL, ts(8)), put("a", 45, "3"));
    fixture.restart();
    shows("a=3 z=2");
  }

  @Test
  void keysThatWereHandedOffAreDeleted() {
    TestChain source = fixture.chain(1, KeyRange.ALL);
    source.append(ts(10), put("a", 5, "1"), put("z", 5, "old"));
    source.append(ts(20), new ChainRecord.Owns(LOW, ts(0)), row("y", 5, "old"));
    fixture.chain(2, KeyRange.NONE).append(ts(20), new ChainRecord.Owns(HIGH, ts(8)));
    shows("a=1");
    var store = new LearnerStore(fixture.disk, () -> {});
    assertEquals(List.of(), store.firstRows(new ShardId(1), HIGH, false, ts(30), 9).rows());
    assertEquals(1, store.firstRows(new ShardId(1), HIGH, false, ts(20), 9).rows().size());
  }

  @Test
  void laterRecordsWithTheSameTimestampWin() {
    TestChain chain = fixture.chain(1, KeyRange.ALL);
    chain.append(ts(1), put("a", 1, "1"), put("b", 1, "1"), add("n", 1, 2));
    fixture.follow();
    chain.append(
        ts(2), put("c", 2, "1"), row("n", 1, number(12)), new ChainRecord.RangeDeleted(LOW, ts(3)));
    fixture.follow();
    String longest = "z".repeat(Limits.KEY_BYTES_MAX);
    chain.append(ts(4), add("b", 3, 7), add("n", 3, 1), add("n", 4, 1), put(longest, 4, "1"));
    shows("b=" + number(7) + " n=" + number(14) + " " + longest + "=1");
  }

  @Test
  void oldVersionsAreCollectedUnlessAClientClaimsThem() {
    TestChain chain = fixture.chain(1, KeyRange.ALL);
    var reads = new LearnerReads(fixture.state.copy());
    reads.answer(NodeId.NONE, new ClientMessage.KeepSnapshot(1, ts(1)), new Now(0, 0));
    reads.tick(new Now(0, 0));
    chain.put("a", "1");
    chain.append(ts(5_000), put("a", 2, "2"));
    shows("a=2");
    assertEquals("a=1", readAt(1));
    reads.tick(new Now(Limits.SNAPSHOT_SILENCE_MICROS_MAX + 1, 0));
    for (String value : List.of("3", "4")) {
      chain.put("a", value);
      shows("a=" + value);
    }
    fixture.restart();
    assertEquals("SNAPSHOT_TOO_OLD", readAt(1));
    assertEquals("a=2", readAt(4_500));
    assertEquals(
        List.of(),
        fixture
            .state
            .copy()
            .store()
            .firstRows(new ShardId(1), KeyRange.ALL, false, ts(1), 1)
            .rows());
  }

  @Test
  void onlyEndorsedOrAcceptedSignersAreFollowed() {
    TestChain chain = fixture.chain(1, KeyRange.ALL);
    fixture.follow();
    fixture.servers.addAll(List.of("4", "5", "6"));
    chain.handOver(true, 4, 5, 6);
    chain.put("a", "1");
    fixture.restart();
    shows("a=1");
    fixture.chain(2, KeyRange.ALL).put("a", "signed with retired keys");
    chain.handOver(false, 6);
    chain.put("a", "2");
    shows("a=1");
    warned(chain.signers().hash().toString());
    fixture.follow(chain.signers().hash());
    fixture.restart();
    chain.put("a", "3");
    shows("a=3");
  }

  @Test
  void aChainMustContainThePinnedHead() {
    fixture.chain(1, KeyRange.ALL).put("a", "1");
    fixture.pin();
    rewrite();
    shows("UNAVAILABLE");
    warned("another chain");
    assertEquals(Set.of(), fixture.named);
  }

  @Test
  void aSignedForkStopsTheShard() {
    fixture.chain(1, KeyRange.ALL).put("a", "1");
    fixture.follow();
    rewrite();
    shows("a=1");
    warned("has forked");
  }

  @Test
  void oneServerCannotRedirectTheLearner() {
    fixture.chain(1, KeyRange.ALL).put("a", "1");
    fixture.falseOffers.put(
        "1",
        new HeadsAdvertisement(
            List.of(new HeadsAdvertisement.Server(new NodeId(2), "9")), List.of()));
    shows("a=1");
  }

  @Test
  void aReadOfThePresentIsRefusedUnlessItAllowsStaleData() {
    fixture.chain(1, KeyRange.ALL).put("a", "1");
    fixture.allowsStale = false;
    shows("INVALID_ARGUMENT");
    assertEquals("a=1", readAt(1));
  }

  @Test
  void aLiarsOwnEndorsementDoesNotDiscreditCorrectServers() {
    TestChain chain = fixture.chain(1, KeyRange.ALL);
    fixture.follow();
    SignerHandover first = chain.head().orElseThrow().handovers().getFirst();
    chain.handOver(true, 1, 2, 4);
    Head real = chain.head().orElseThrow();
    var endorsements = new ArrayList<>(real.handovers().getLast().endorsements());
    byte[] message = SignerHandover.message(new ShardId(1), first.next().hash(), real.signers());
    endorsements.add(new Signature(new NodeId(3), TestChain.signer(3).sign(message)));
    var variant =
        new Head(
            List.of(first, new SignerHandover(real.signers(), endorsements)), real.certificate());
    fixture.falseOffers.put("3", new HeadsAdvertisement(List.of(), List.of(variant)));
    fixture.silent.addAll(List.of("1", "2"));
    fixture.follow();
    fixture.silent.clear();
    for (String value : List.of("1", "2")) {
      chain.put("a", value);
      shows("a=" + value);
      fixture.restart();
    }
    assertEquals("", fixture.warnings.toString());
  }

  @Test
  void aLargeRangeDeletionAdmitsReadsAndSurvivesACrash() {
    TestChain chain = fixture.chain(1, KeyRange.ALL);
    for (int block = 0; block < 30; block++) {
      String prefix = "a".repeat(500) + block + "/";
      chain.append(
          ts(0),
          IntStream.range(0, 100)
              .mapToObj(i -> put(prefix + i, 1, ""))
              .toArray(ChainRecord[]::new));
    }
    chain.append(ts(1));
    fixture.follow();
    String before = fixture.read();
    chain.append(ts(2), add("n", 2, 1), new ChainRecord.RangeDeleted(LOW, ts(2)));
    fixture.duringDeletion =
        () -> {
          if (!fixture
              .state
              .copy()
              .store()
              .firstRows(new ShardId(1), HIGH, false, ts(2), 1)
              .rows()
              .isEmpty()) {
            assertEquals(before, fixture.read());
            throw new CancellationException("a crash after a partial flush");
          }
        };
    assertThrows(CancellationException.class, fixture::follow);
    fixture.duringDeletion = () -> {};
    fixture.restart();
    assertEquals(before, fixture.read());
    shows("n=" + number(1));
  }

  @Test
  void quietChainsArePolledLessOften() {
    fixture.chain(1, KeyRange.ALL).put("a", "1");
    fixture.rounds = 100;
    shows("a=1");
    assertEquals(3 * 56, fixture.offers);
  }

  @Test
  void aWithheldShareDoesNotDelayTheOnlyCopyAndPruningItIsReported() {
    TestChain chain = fixture.chain(1, KeyRange.ALL);
    chain.put("a", "1");
    fixture.pruned.add("1");
    fixture.withholding.add("2");
    fixture.rounds = 6;
    shows("a=1");

    chain.put("a", "2");
    fixture.withholding.clear();
    fixture.pruned.addAll(fixture.servers);
    shows("a=1");
    warned("have pruned it");
    assertEquals(Set.of(), fixture.named);
  }

  private void rewrite() {
    TestChain fork = fixture.chain(1, KeyRange.ALL);
    fork.put("a", "rewritten");
    fork.put("b", "rewritten");
  }
}
