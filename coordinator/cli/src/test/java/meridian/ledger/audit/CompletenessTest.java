package meridian.ledger.audit;

import static meridian.ledger.audit.AuditFixture.commit;
import static meridian.ledger.audit.AuditFixture.node;
import static meridian.ledger.audit.AuditFixture.run;
import static meridian.ledger.audit.AuditFixture.shows;
import static meridian.ledger.audit.AuditFixture.txn;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.TestChain;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Rule T27, in both verifiers.
class CompletenessTest {
  private static final KeyRange LOW = KeyRange.of(Key.EMPTY, Key.utf8("m"));
  private static final KeyRange HIGH = KeyRange.from(Key.utf8("m"));
  private static final String AT_FIRST = "complete through 1970-01-01T00:00:00.100Z";
  private static final String THROUGH_SECOND = "--through 1970-01-01T00:00:00.200Z";

  private final TestChain low = new TestChain(new ShardId(1), LOW);
  private final TestChain high = new TestChain(new ShardId(2), HIGH);
  @TempDir private Path directory;
  private AuditFixture audit;

  @BeforeEach
  void createFixture() {
    audit = new AuditFixture(directory);
  }

  private static void put(TestChain chain, long millis, String key, String value) {
    commit(chain, millis, "ada", Key.utf8(key), Optional.of(Value.utf8(value)));
  }

  private static void own(TestChain chain, long millis, KeyRange keys) {
    chain.append(Timestamp.ofMillis(millis), new ChainRecord.Owns(keys, Timestamp.ZERO));
  }

  private void exportHalfOfATransfer() throws IOException {
    put(low, 100, "alice", "opening");
    put(high, 100, "zoe", "opening");
    audit.keep(low, high);
    put(low, 200, "alice", "debit");
    audit.copy(low, high);
  }

  @Test
  @Tag("slow")
  void halfOfATransferIsNotVerified() throws Exception {
    exportHalfOfATransfer();
    String warning =
        AT_FIRST + "\nwarning: later commits in \\[s1] are not verified, because shard s2";
    String output = audit.verify(0, "--format json");
    shows(warning, output);
    shows("\"blocks\":4,\"commits\":1,", output);
    shows("shard s2 is complete only", audit.verify(1, THROUGH_SECOND));
    shows("s2 is not retired", audit.verify(64, "--retired s2"));
    shows(warning, node(0, "", audit.head(), audit.export()));
    shows("shard s2 is complete only", node(1, THROUGH_SECOND, audit.head(), audit.export()));
  }

  @Test
  void aLargeTransactionCountsOnceAlthoughItsRecordIsRepeated() throws IOException {
    put(low, 100, "alice", "opening");
    put(high, 300, "zoe", "opening");
    Timestamp ts = Timestamp.ofMillis(200);
    var large = new ChainRecord.Committed(new TxnId(ts, 1, 77, 0), ts);
    Timestamp before = Timestamp.ofMillis(150);
    low.append(before, large);
    low.append(before, large, new ChainRecord.Written(Key.utf8("a"), ts, Optional.empty()));
    low.append(ts, large, new ChainRecord.Written(Key.utf8("b"), ts, Optional.empty()));
    audit.keep(low, high);
    audit.copy(low, high);

    shows("\"commits\":2,", audit.verify(0, "--format json"));
  }

  @Test
  void historyListsADebitOnlyWithItsCredit() throws IOException {
    exportHalfOfATransfer();
    shows("opening\nwarning: later changes that are not listed: 1;", audit.history(0, "alice"));
    shows(" incomplete .* debit", audit.history(0, "alice --incomplete"));

    put(high, 200, "zoe", "credit");
    audit.copy(low, high);
    String output = audit.history(0, "alice " + THROUGH_SECOND);
    shows(" signatures .* debit", output);
    assertFalse(output.contains("warning"), output);
  }

  @Test
  void aProofFromAnExportStatesTheTime() throws IOException {
    exportHalfOfATransfer();
    Object[] rest = {
      "--txn", txn(100), "--from", audit.export(), "--out", directory.resolve("proof")
    };
    shows(AT_FIRST, run(0, "prove", rest));
    shows("shard s2 is complete only", run(1, "prove " + THROUGH_SECOND, rest));
  }

  @Test
  void aPrunedChainLimitsTheTimeToo() throws IOException {
    put(high, 50, "zoe", "pruned");
    exportHalfOfATransfer();
    Files.delete(new Export(audit.export()).segmentFile(new ShardId(2), 0));
    shows(AT_FIRST + ", except for pruned blocks", audit.verify(0, "--pruned"));
  }

  @Test
  @Tag("slow")
  void aMergedShardCountsUntilItsChainShowsTheMerge() throws Exception {
    put(low, 100, "alice", "opening");
    audit.keep(low, high);
    own(high, 200, KeyRange.ALL);
    audit.copy(low, high);
    shows("shard s1 is complete only", audit.verify(1, THROUGH_SECOND));

    own(low, 100, KeyRange.NONE);
    audit.copy(low, high);
    audit.verify(0, THROUGH_SECOND);
    node(0, THROUGH_SECOND, audit.head(), audit.export());
  }

  @Test
  @Tag("slow")
  void aChainThatWasCutBeforeItGotKeysCounts() throws Exception {
    var source = new TestChain(new ShardId(1), KeyRange.ALL);
    var cut = new TestChain(new ShardId(2), KeyRange.NONE);
    source.append(Timestamp.ofMillis(100));
    audit.keep(source, cut);
    shows(AT_FIRST, audit.verify(0, ""));

    var heir = new TestChain(new ShardId(3), KeyRange.NONE);
    own(source, 200, LOW);
    own(heir, 200, HIGH);
    audit.copy(source, cut, heir);
    audit.verify(1, THROUGH_SECOND);
    audit.keep(source, cut, heir); // Saving its head does not make the export complete.
    shows("specify --retired s2", audit.verify(1, THROUGH_SECOND));
    audit.verify(0, THROUGH_SECOND + " --retired s2");
    shows("shard s2 is complete only", node(1, THROUGH_SECOND, audit.head(), audit.export()));
    node(0, THROUGH_SECOND + " --retired s2", audit.head(), audit.export());
  }

  @Test
  void aChainIsIncompleteUntilItHasItsInitialState() throws IOException {
    var copying = new TestChain(new ShardId(2), new ChainRecord.Owns(HIGH, Timestamp.ZERO));
    put(low, 200, "alice", "debit");
    copying.append(Timestamp.ofMillis(200));
    audit.keep(low, copying);
    shows("shard s2 is complete only", audit.verify(1, THROUGH_SECOND));

    copying.append(Timestamp.ofMillis(200), new ChainRecord.BaseComplete(Timestamp.ZERO));
    audit.copy(low, copying);
    audit.verify(0, THROUGH_SECOND);
  }
}
