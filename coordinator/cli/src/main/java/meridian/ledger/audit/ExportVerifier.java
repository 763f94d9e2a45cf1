package meridian.ledger.audit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.ChainVerifier;
import meridian.ledger.format.Checkpoint;
import meridian.ledger.format.ExportSegment;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Head;
import meridian.ledger.format.Header;
import meridian.ledger.format.Heads;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.SignerHandover;
import meridian.ledger.format.TrustedHeads;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// Checks every hash and signature of an export, with one segment in memory at a time.
public final class ExportVerifier {
  private record Commit(Header block, Timestamp ts) {}

  private final Export export;
  private final TrustedHeads trusted;
  private final boolean allowsPruned;
  private final BiConsumer<Header, List<ChainRecord>> visitor;
  private final KeyOwnershipCheck ownership = new KeyOwnershipCheck();
  private final List<ShardId> omittedShards = new ArrayList<>();
  private final CommitTally commits = new CommitTally();

  /// The shards whose chains end before the copy of the keys that they had when the ledger was
  /// turned on.
  private final Set<ShardId> lackingBase = new TreeSet<>();

  private Timestamp closed = Timestamp.ZERO;
  private Optional<Commit> oldestNewCommit = Optional.empty();
  private boolean hasNewShard;

  /// @param allowsPruned whether chains may start above block 0
  /// @param visitor receives the blocks by shard and height. They are authentic only once [#verify]
  ///   has returned.
  public ExportVerifier(
      Export export,
      TrustedHeads trusted,
      boolean allowsPruned,
      BiConsumer<Header, List<ChainRecord>> visitor) {
    this.export = export;
    this.trusted = trusted;
    this.allowsPruned = allowsPruned;
    this.visitor = visitor;
  }

  /// Verifies the export and returns its heads.
  ///
  /// @throws InvalidChain at the first fault
  public Heads verify() throws IOException {
    Heads heads = export.heads();
    for (Head kept : trusted.kept().byShard().values()) {
      Header header = kept.header();
      if (heads
          .of(header.shard())
          .filter(head -> head.header().height() >= header.height())
          .isEmpty()) {
        throw invalid(header, "the trusted head's block is missing from the export");
      }
    }
    heads.byShard().values().forEach(trusted::verify);
    heads.byShard().values().forEach(commits::addHead);
    rejectUncertifiedSegments(export, heads);
    List<Commit> oldestNewCommits = new ArrayList<>();
    for (Head head : heads.byShard().values()) {
      oldestNewCommit = Optional.empty();
      verifyChain(head);
      oldestNewCommit.ifPresent(oldestNewCommits::add);
    }
    ownership.check();
    Timestamp keptClosed = ownership.closedBy(trusted.kept()).orElse(Timestamp.ZERO);
    oldestNewCommits.stream()
        .filter(commit -> !commit.ts().isAfter(keptClosed))
        .forEach(this::checkBackdated);
    return heads;
  }

  /// Returns how far the export is complete.
  ///
  /// @param verified the result of [#verify]
  public Completeness completeness(Heads verified) {
    SortedMap<ShardId, Timestamp> open = new TreeMap<>();
    verified
        .byShard()
        .forEach(
            (shard, head) -> {
              if (!ownership.hasEnded(shard)) {
                open.put(
                    shard, lackingBase.contains(shard) ? Timestamp.ZERO : head.header().closed());
              }
            });
    return new Completeness(
        open,
        commits.newest(),
        open.keySet().stream().filter(ownership::mayBeRetired).collect(Collectors.toSet()),
        ownership.isPruned());
  }

  /// Returns how far an export is complete if its own signers are trusted.
  public static Completeness completenessOf(Export export, Consumer<Header> progress)
      throws IOException {
    Set<Hash> signers =
        export.heads().byShard().values().stream()
            .flatMap(head -> head.handovers().stream())
            .map(handover -> handover.next().hash())
            .collect(Collectors.toSet());
    var verifier =
        new ExportVerifier(
            export,
            new TrustedHeads(Heads.NONE, signers),
            true,
            (header, _) -> progress.accept(header));
    return verifier.completeness(verifier.verify());
  }

  /// Returns the number of a shard's commits whose other parts are in the export too.
  public long wholeCommits(ShardId shard, Completeness completeness) {
    return commits.through(shard, completeness.through());
  }

  /// Handles a backdated commit: its timestamp is one that the trusted heads had already closed,
  /// but its block is not part of the history under those heads. Such a commit is rejected, so that
  /// a forged shard cannot add to trusted history (rule T24). The exception is a shard that may
  /// have been merged away before the heads were saved, which the heads may legitimately lack. That
  /// shard is added to [#omittedShards] for the user to confirm.
  private void checkBackdated(Commit commit) {
    ShardId shard = commit.block().shard();
    if (!ownership.mayHaveMergedBefore(shard, trusted.kept())) {
      throw invalid(
          commit.block(), "a transaction is backdated to a time that the trusted head has closed");
    }
    omittedShards.add(shard);
  }

  /// Returns the merged shards that are missing from the trusted heads but have commits at times
  /// that those heads had closed. Such a chain was either unavailable when the heads were saved or
  /// forged later, so the user must confirm it.
  public List<ShardId> omittedShards() {
    return List.copyOf(omittedShards);
  }

  /// Whether [#verify] has ruled out that a whole shard was removed from the export. Normally a
  /// removed shard leaves keys that no chain owns. Pruned chains do not show which keys they own,
  /// so a pruned export is compared with the shards in the trusted heads instead. That comparison
  /// is conclusive only if no keys have migrated since the heads were saved.
  public boolean hasAllShards() {
    return !ownership.isPruned() || (!hasNewShard && ownership.isUnchangedSince(trusted.kept()));
  }

  /// Rejects segments above the heads, unless an export is running or was interrupted.
  static void rejectUncertifiedSegments(Export export, Heads heads) throws IOException {
    for (ShardId shard : export.shardDirectories()) {
      long last = heads.of(shard).map(head -> head.header().height()).orElse(-1L);
      var extra = LongStream.of(export.segmentHeights(shard)).filter(from -> from > last).min();
      if (extra.isPresent() && !export.isIncomplete() && export.heads().equals(heads)) {
        throw new InvalidChain(shard, extra.getAsLong(), "no head certifies the block");
      }
    }
  }

  private void verifyChain(Head head) throws IOException {
    ShardId shard = head.header().shard();
    Checkpoint position = Checkpoint.start(shard);
    closed = Timestamp.ZERO;
    for (long from : export.segmentHeights(shard)) {
      if (from > head.header().height()) {
        break;
      }
      ExportSegment segment = export.segment(shard, from);
      if (position.height() == 0 && from > 0) {
        position = segment.start(shard);
        checkPrunedStart(position);
      }
      if (from != position.height()) {
        throw new InvalidChain(
            shard,
            Math.min(from, position.height()),
            from > position.height() ? "the block is missing" : "two segments have the block");
      }
      position = segment.verify(position, (header, records) -> checkBlock(head, header, records));
    }
    new ChainVerifier(position).certify(head, _ -> true);
  }

  private void checkPrunedStart(Checkpoint start) {
    if (!allowsPruned) {
      throw new InvalidChain(
          start.shard(),
          0,
          "the blocks below "
              + start.height()
              + " are missing; if you pruned them, specify --pruned");
    }
    ownership.markPruned(start.shard());
    Optional<Header> kept = trusted.kept().of(start.shard()).map(Head::header);
    if (kept.isEmpty() && !trusted.kept().byShard().isEmpty()) {
      throw new InvalidChain(
          start.shard(), 0, "the block is missing, and is newer than the trusted head");
    }
    if (kept.isPresent()
        && kept.get().height() < start.height()
        && !kept.get().hash().equals(start.parent())) {
      throw invalid(
          kept.get(),
          "the export starts at block "
              + start.height()
              + ", which does not follow the trusted head");
    }
    closed =
        kept.filter(header -> header.height() < start.height())
            .map(Header::closed)
            .orElse(Timestamp.ZERO);
  }

  private void checkBlock(Head head, Header header, List<ChainRecord> records) {
    Optional<Header> kept = trusted.kept().of(header.shard()).map(Head::header);
    if (kept.isPresent() && kept.get().height() == header.height() && !kept.get().equals(header)) {
      throw invalid(header, "the chain has forked from the trusted head at or before this block");
    }
    hasNewShard |= kept.isEmpty();
    boolean isNew = kept.isEmpty() || kept.get().height() < header.height();
    for (ChainRecord record : records) {
      Timestamp ts = commitTimestamp(record);
      if (isNew && ts.isBefore(oldestNewCommit.map(Commit::ts).orElse(Timestamp.MAX))) {
        oldestNewCommit = Optional.of(new Commit(header, ts));
      }
      if (record instanceof ChainRecord.Owns owns) {
        ownership.add(header, owns.range());
        if (header.height() == 0 && !owns.range().isEmpty() && record.equals(records.getFirst())) {
          lackingBase.add(header.shard());
        }
      } else if (record instanceof ChainRecord.BaseComplete) {
        lackingBase.remove(header.shard());
      } else if (record instanceof ChainRecord.SignersChanged(SignerHandover handover)) {
        checkHandover(head, header, handover);
      } else if (!ts.isAfter(closed)) {
        throw invalid(
            header, "a transaction is backdated to a time that an earlier block has closed");
      }
    }
    closed = header.closed();
    commits.add(header, records);
    visitor.accept(header, records);
  }

  private static void checkHandover(Head head, Header header, SignerHandover handover) {
    if (!head.hasEquivalent(handover)) {
      throw invalid(header, "the head lacks this block's handover");
    }
    List<SignerHandover> earlier = head.handovers().subList(0, handover.next().epoch() - 1);
    Optional<String> problem =
        handover.problemAfter(header.shard(), SignerHandover.signersAfter(earlier));
    if (problem.isPresent()) {
      throw invalid(header, problem.get());
    }
  }

  /// Returns the record's commit timestamp, or the maximum timestamp if it is not part of a commit.
  static Timestamp commitTimestamp(ChainRecord record) {
    return switch (record) {
      case ChainRecord.Committed r -> r.ts();
      case ChainRecord.Ran r -> r.ts();
      case ChainRecord.Author r -> r.ts();
      case ChainRecord.Read r -> r.ts();
      case ChainRecord.Written r -> r.ts();
      case ChainRecord.Added r -> r.ts();
      case ChainRecord.RangeDeleted r -> r.ts();

      case ChainRecord.Aborted _,
          ChainRecord.Row _,
          ChainRecord.BaseComplete _,
          ChainRecord.Owns _,
          ChainRecord.SignersChanged _ ->
          Timestamp.MAX;
    };
  }

  private static InvalidChain invalid(Header header, String problem) {
    return new InvalidChain(header.shard(), header.height(), problem);
  }
}
