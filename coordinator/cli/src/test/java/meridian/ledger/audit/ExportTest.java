package meridian.ledger.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.cli.ledger.LedgerCommand;
import meridian.exit.ExitCode;
import meridian.ledger.format.Block;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.ExportSegment;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Head;
import meridian.ledger.format.Header;
import meridian.ledger.format.Heads;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.Proof;
import meridian.ledger.format.Signature;
import meridian.ledger.format.SignerHandover;
import meridian.ledger.format.TestChain;
import meridian.ledger.format.TrustedHeads;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ExportTest {
  private static final ShardId S1 = new ShardId(1);
  private static final ShardId S2 = new ShardId(2);
  private static final KeyRange LOW = KeyRange.of(Key.EMPTY, Key.utf8("m"));
  private static final KeyRange HIGH = KeyRange.from(Key.utf8("m"));

  private final TestChain low = chain(S1, LOW, "a", "old");
  private final TestChain high = chain(S2, HIGH, "z", "old");
  @TempDir private Path directory;
  private Export export;

  @BeforeEach
  void createExport() {
    export = new Export(directory.resolve("export"));
  }

  /// Returns a chain with blocks 0 to 8.
  private static TestChain chain(ShardId shard, KeyRange range, String key, String value) {
    var chain = new TestChain(shard, range);
    IntStream.range(0, 6).forEach(i -> chain.put(key, value + i));
    chain.handOver(true, 2, 3, 4);
    return chain;
  }

  private static Heads copy(Export target, TestChain... chains) throws IOException {
    return copy(target, Stream.of(chains).<CertifiedChain>map(ChainInMemory::new).toList());
  }

  private static Heads copy(Export target, List<CertifiedChain> chains) throws IOException {
    return new Exporter(target, Set.of(), false, _ -> {}).run(() -> chains);
  }

  private static Heads verify(Export target, Heads since, boolean allowsPruned) throws IOException {
    return new ExportVerifier(target, new TrustedHeads(since, Set.of()), allowsPruned, (_, _) -> {})
        .verify();
  }

  private Heads verify() throws IOException {
    return verify(export, Heads.NONE, false);
  }

  private static void rejects(String expected, Executable action) {
    String message = String.valueOf(assertThrows(InvalidChain.class, action).getMessage());
    assertTrue(message.contains(expected), message);
  }

  @Test
  void aShardThatCameAndWentSinceTheKeptHeadIsMissed() throws IOException {
    var source = new TestChain(S1, KeyRange.ALL);
    Heads kept = copy(export, source);
    source.append(Timestamp.ZERO, new ChainRecord.Owns(LOW, Timestamp.ZERO));
    var heir = new TestChain(new ShardId(3), KeyRange.NONE);
    heir.append(Timestamp.ZERO, new ChainRecord.Owns(HIGH, Timestamp.ZERO));
    copy(export, source, heir);
    assertEquals(1, verifyCommand(kept));
    assertEquals(0, verifyCommand(kept, "--accept-shards"));
  }

  @Test
  void aMergedShardThatTheKeptHeadLacksNeedsConfirmation() throws IOException {
    Timestamp late = Timestamp.ofMillis(100);
    var source = new TestChain(S1, KeyRange.ALL);
    source.append(late, new ChainRecord.Owns(LOW, Timestamp.ZERO));
    var heir = new TestChain(new ShardId(3), KeyRange.NONE);
    heir.append(late, new ChainRecord.Owns(HIGH, late));
    Heads kept = copy(export, source, heir);
    copy(export, source, high, heir);
    assertEquals(1, verifyCommand(kept, "--accept-shards"));
    high.append(late, new ChainRecord.Owns(KeyRange.NONE, Timestamp.ZERO));
    copy(export, source, high, heir);
    assertEquals(1, verifyCommand(kept));
    assertEquals(0, verifyCommand(kept, "--accept-shards"));
  }

  @Test
  void endorsersMayDifferButNotDisappear() throws IOException {
    Heads real = copy(export, low, high);
    Head head = real.of(S1).orElseThrow();
    var endorsements = new ArrayList<>(head.handovers().getLast().endorsements());
    byte[] message =
        SignerHandover.message(S1, head.handovers().getFirst().next().hash(), head.signers());
    endorsements.add(new Signature(new NodeId(3), TestChain.signer(3).sign(message)));
    Heads variant = withEndorsements(real, endorsements);
    assertEquals(real, verify(export, variant, false));
    Files.write(export.headFile(), withEndorsements(real, List.of()).encode());
    rejects("the signers differ", () -> verify(export, real, false));
    Files.write(export.headFile(), variant.encode());
    assertEquals(variant, verify(export, real, false));
    low.put("a", "new");
    assertEquals(copy(export, low, high), verify(export, variant, false));
  }

  private static Heads withEndorsements(Heads heads, List<Signature> endorsements) {
    Head head = heads.of(S1).orElseThrow();
    var handovers =
        List.of(head.handovers().getFirst(), new SignerHandover(head.signers(), endorsements));
    var changed = new TreeMap<>(heads.byShard());
    changed.put(S1, new Head(handovers, head.certificate()));
    return new Heads(changed);
  }

  @Test
  void noRandomAlterationIsAccepted() throws IOException {
    Heads heads = copy(export, low, high);
    for (int seed = 0; seed < 400; seed++) {
      var random = new Random(seed);
      ShardId shard = random.nextBoolean() ? S1 : S2;
      long from = 3L * random.nextInt(3);
      boolean isHead = seed % 4 == 0;
      Path file = isHead ? export.headFile() : export.segmentFile(shard, from);
      byte[] original = Files.readAllBytes(file);
      Files.write(
          file,
          seed % 4 == 1
              ? alterBlocks(export.segment(shard, from), random)
              : alterBytes(original, random));
      String message =
          String.valueOf(
              assertThrows(InvalidChain.class, this::verify, "seed " + seed).getMessage());
      assertTrue(isHead || message.startsWith("shard " + shard + ", block "), message);
      Files.write(file, original);
    }
    assertEquals(heads, verify());
  }

  private static byte[] alterBytes(byte[] original, Random random) {
    byte[] bytes = original.clone();
    int at = random.nextInt(bytes.length);
    bytes[at] ^= (byte) (1 << random.nextInt(8));
    return switch (random.nextInt(8)) {
      case 0 -> Arrays.copyOf(original, at);
      case 1 -> Arrays.copyOf(original, original.length + 1 + at);
      default -> bytes;
    };
  }

  private static byte[] alterBlocks(ExportSegment segment, Random random) {
    List<Block> blocks = new ArrayList<>(segment.blocks());
    int at = random.nextInt(blocks.size());
    switch (random.nextInt(4)) {
      case 0 -> blocks.remove(at);
      case 1 -> blocks.add(at, blocks.get(at));
      case 2 -> Collections.swap(blocks, at, (at + 1) % blocks.size());
      default -> {
        Header old = blocks.get(at).header();
        var emptied =
            new Header(
                old.shard(),
                old.height(),
                old.closed(),
                0,
                Hash.of(),
                old.parent(),
                old.historyRoot(),
                old.signers());
        blocks.set(at, new Block(emptied, List.of()));
      }
    }
    return new ExportSegment(segment.history(), blocks).encode();
  }

  @Test
  void aKeptHeadRevealsHistoryThatWasSignedAgain() throws IOException {
    Heads kept = copy(export, low, high);
    TestChain rewritten = chain(S1, LOW, "a", "new");
    rejects(
        "shard s1, block 8: the cluster's chain has forked", () -> copy(export, rewritten, high));
    rewritten.put("a", "later");
    rejects("shard s1, block 9", () -> copy(export, rewritten, high));
    assertEquals(kept, verify());

    var forged = new Export(directory.resolve("forged"));
    Heads later = copy(forged, rewritten, high);
    rejects("shard s1, block 8: the chain has forked", () -> verify(forged, kept, false));
    rejects(
        "shard s1, block 9: the trusted head's block is missing",
        () -> verify(export, later, false));
  }

  @Test
  void aMissingShardIsDetected() throws IOException {
    Heads all = copy(export, low, high);
    Files.write(export.headFile(), new Heads(all.byShard().headMap(S2)).encode());
    rejects("shard s2, block 0: no head", this::verify);
    Files.move(export.directoryOf(S2), directory.resolve("elsewhere"));
    rejects("owns the keys from 'm' is missing", this::verify);
    rejects("shard s2, block 8", () -> verify(export, all, false));
    Files.write(export.headFile(), all.encode());
    rejects("shard s2, block 0: the block is missing", this::verify);
  }

  @Test
  void historyFollowsAMergeAndNeedsTheDissolvedShard() throws IOException {
    Timestamp ts = Timestamp.ofMillis(100);
    Key key = Key.utf8("z");
    high.append(ts, new ChainRecord.Owns(KeyRange.NONE, ts));
    low.append(
        ts,
        new ChainRecord.Row(key, ts, Optional.of(Value.utf8("old5"))),
        new ChainRecord.Owns(KeyRange.ALL, ts));
    low.put("z", "merged");
    low.append(
        ts.plusMillis(9),
        new ChainRecord.Added(key, ts.plusMillis(2), 7),
        new ChainRecord.RangeDeleted(HIGH, ts.plusMillis(3)));
    var partial = new Export(directory.resolve("partial"));
    copy(partial, low);
    rejects(
        "shard s1, block 9: the shard that handed over", () -> verify(partial, Heads.NONE, false));

    Heads heads = copy(export, low, high);
    List<String> changes = new ArrayList<>();
    try (var history = new KeyHistory(List.of(key), KeyRange.NONE)) {
      new ExportVerifier(
              export,
              new TrustedHeads(heads, Set.of()),
              false,
              (header, records) -> history.add(header.shard(), header.height(), records))
          .verify();
      history.forEach(
          key, change -> changes.add(change.value().map(Value::toUtf8).orElse(change.kind())));
    }
    assertEquals("old0 old1 old2 old3 old4 old5 merged 7 delete-range", String.join(" ", changes));
  }

  @Test
  void anInterruptedExportStaysValidAndResumes() throws IOException {
    Heads before = copy(export, low, high);
    IntStream.range(0, 6).forEach(i -> low.put("b", "v" + i));
    var failing =
        new ChainInMemory(low) {
          @Override
          ExportSegment read(long from, long through) {
            if (from == 12) {
              throw new AuditException(ExitCode.UNAVAILABLE, "connection lost");
            }
            return super.read(from, through);
          }
        };
    assertThrows(AuditException.class, () -> copy(export, List.of(failing)));
    assertEquals(before, verify());

    var resumed = new ChainInMemory(low);
    copy(export, List.of(resumed));
    assertEquals(List.of(12L), resumed.reads);
    assertEquals(low.head(), verify(export, before, false).of(S1));
    assertFalse(export.isIncomplete());
  }

  @Test
  void exportOverwritesNoOtherData() throws IOException {
    copy(export, low, high);
    assertThrows(AuditException.class, () -> copy(new Export(directory), low, high));
    Files.delete(export.headFile());
    rejects("head is missing", () -> copy(export, low));
    assertEquals(3, export.segmentHeights(S2).length);
  }

  @Test
  void aPrunedExportMustFollowTheKeptHead() throws IOException {
    Heads first = copy(export, low, high);
    low.put("a", "9");
    Heads second = copy(export, low, high);
    prune(S1, 0, 3, 6);
    low.put("a", "10");
    Heads third = copy(export, low, high);
    rejects("shard s1, block 0", () -> verify(export, first, false));
    assertEquals(third, verify(export, first, true));
    Files.delete(export.segmentFile(S1, 9));
    rejects("shard s1, block 8", () -> verify(export, first, true));
    assertEquals(third, verify(export, second, true));
  }

  @Test
  void aLaterBlockCannotAddToClosedHistory() throws IOException {
    Heads kept = copy(export, low, high);
    low.append(
        Timestamp.ofMillis(100),
        new ChainRecord.Written(Key.utf8("a"), Timestamp.ofMillis(6), Optional.empty()));
    copy(export, low, high);
    rejects("shard s1, block 9: a transaction is backdated", () -> verify(export, kept, false));
    prune(S1, 0, 3, 6);
    rejects("shard s1, block 9: a transaction is backdated", () -> verify(export, kept, true));
  }

  @Test
  void aNewShardCannotAddToClosedHistory() throws IOException {
    var dissolved = new TestChain(new ShardId(3), KeyRange.NONE);
    Heads kept = copy(export, low, high, dissolved);
    copy(export, low, high, dissolved, chain(new ShardId(4), HIGH, "z", "forged"));
    rejects("shard s4, block 2: a transaction is backdated", () -> verify(export, kept, false));
    assertEquals(1, verifyCommand(kept));
  }

  @Test
  void headsFromBeforeAndDuringASplitAcceptTheNewShard() throws IOException {
    TestChain source = chain(S1, KeyRange.ALL, "z", "old");
    source.handOver(true, 1, 2, 3);
    Heads before = copy(export, source);
    source.append(Timestamp.ofMillis(100), new ChainRecord.Owns(LOW, Timestamp.ZERO));
    Heads during = copy(export, source);
    Timestamp floor = Timestamp.ofMillis(6);
    var target = new TestChain(S2, KeyRange.NONE);
    target.append(
        floor,
        new ChainRecord.Row(Key.utf8("z"), floor, Optional.of(Value.utf8("old5"))),
        new ChainRecord.Owns(HIGH, floor));
    target.put("z", "new");
    Heads after = copy(export, source, target);
    assertEquals(after, verify(export, before, false));
    assertEquals(0, verifyCommand(during));
  }

  @Test
  void historyShowsAValueThatWasSetOutsideATransaction() throws IOException {
    Timestamp ts = Timestamp.ofMillis(100);
    low.append(ts, new ChainRecord.Row(Key.utf8("b"), ts, Optional.of(Value.EMPTY)));
    var trusted = new TrustedHeads(copy(export, low, high), Set.of());
    List<String> kinds = new ArrayList<>();
    try (var history = new KeyHistory(List.of(Key.utf8("b")), KeyRange.NONE)) {
      new ExportVerifier(
              export,
              trusted,
              false,
              (header, records) -> history.add(header.shard(), header.height(), records))
          .verify();
      history.forEach(Key.utf8("b"), change -> kinds.add(change.kind()));
    }
    assertEquals(List.of("snapshot"), kinds);
  }

  @Test
  void pruningDoesNotHideAShardThatIsNewerThanTheKeptHead() throws IOException {
    var source = new TestChain(S1, KeyRange.ALL);
    Heads kept = copy(export, source);
    source.append(Timestamp.ZERO, new ChainRecord.Owns(LOW, Timestamp.ZERO));
    copy(export, source);
    prune(S1, 0);
    rejects("owns the keys from 'm' is missing", () -> verify(export, kept, true));

    Heads split = copy(export, source, high);
    assertFalse(hasAllShards(kept));
    assertEquals(1, verifyCommand(kept, "--pruned"));
    assertEquals(0, verifyCommand(kept, "--pruned", "--accept-shards"));
    prune(S2, 0);
    rejects("shard s2, block 0", () -> verify(export, kept, true));
    assertTrue(hasAllShards(split));
    assertFalse(hasAllShards(Heads.NONE));
  }

  private int verifyCommand(Heads since, String... options) throws IOException {
    Path head = Files.write(directory.resolve("kept.head"), since.encode());
    var command = Stream.of("verify", directory.resolve("export").toString(), "--since=" + head);
    return new CommandLine(new LedgerCommand())
        .execute(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
  }

  private boolean hasAllShards(Heads since) throws IOException {
    var verifier =
        new ExportVerifier(export, new TrustedHeads(since, Set.of()), true, (_, _) -> {});
    verifier.verify();
    return verifier.hasAllShards();
  }

  private void prune(ShardId shard, long... segments) throws IOException {
    for (long from : segments) {
      Files.delete(export.segmentFile(shard, from));
    }
  }

  @Test
  void hugeFilesAreRefused() throws IOException {
    copy(export, low, high);
    Path file = export.segmentFile(S2, 3);
    try (var sparse = new RandomAccessFile(file.toFile(), "rw")) {
      sparse.setLength(1L << 32);
    }
    rejects("shard s2, block 3", this::verify);
    rejects(
        "exceeds the limit", () -> AuditFiles.read(file, Proof.BYTES_MAX, AuditFiles::decodeProof));
    rejects("exceeds the limit", () -> AuditFiles.readHeads(file));
  }

  @Test
  void outcomesAreFoundLongAfterTheStartAndCommitsTakePrecedence() throws IOException {
    var committed = new TxnId(Timestamp.ofMillis(50), 7, 1, 1);
    var aborted = new ChainRecord.Aborted(new TxnId(committed.begin(), 7, 1, 0));
    var commit = new ChainRecord.Committed(committed, Timestamp.ofMillis(90_000));
    low.append(committed.begin(), aborted, new ChainRecord.Aborted(committed));
    high.append(Timestamp.ofMillis(80_000));
    high.append(commit.ts(), commit);
    Heads heads = copy(export, low, high);
    var prover = new Prover(export.chains(), heads, _ -> {});
    assertEquals(Optional.of(commit.encode()), prover.outcome(committed).map(Proof::record));
    assertEquals(Optional.of(aborted.encode()), prover.outcome(aborted.txn()).map(Proof::record));
    assertEquals(Optional.empty(), prover.outcome(committed.nextAttempt()));
  }

  @Test
  void theNextExportDeletesTheScratchFilesOfAKilledOne() throws Exception {
    Path shard = Files.createDirectories(directory.resolve("killed/s1"));
    Path scratch = Files.createFile(shard.resolve(".new-00000000-0000-0000-0000-000000000000"));
    Path other = Files.createFile(shard.resolve(".new-notes"));
    new Export(directory.resolve("killed")).lock().close();
    assertTrue(Files.notExists(scratch) && Files.exists(other));
  }
}
