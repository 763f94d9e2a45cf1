package meridian.federation.learner;

import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.entry.Decision;
import meridian.federation.audit.ConfigurationHistory;
import meridian.federation.block.Block;
import meridian.federation.block.ChainHead;
import meridian.federation.block.Header;
import meridian.federation.entry.Arrival;
import meridian.federation.entry.Entry;
import meridian.federation.entry.Receipt;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.entry.TxnFormats;
import meridian.federation.validate.Validator;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.MerkleFrontier;
import meridian.ledger.learner.LearnerCopy;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.state.ProgramEffects;

/// A learner's position in one shard's chain. It takes the verdicts from certified blocks, whose
/// signers have validated them.
final class LearnedChain {
  private record Prepared(TxnPart part, Timestamp ts) {}

  private final ShardId shard;
  private final LearnerCopy copy;

  /// The undecided parts that write.
  private final SortedMap<TxnId, Prepared> undecided = new TreeMap<>();

  private SortedSet<TxnId> saved = new TreeSet<>();
  private long savedHeight;
  private ChainHead head;

  LearnedChain(ShardId shard, LearnerCopy copy, ConfigurationHistory lineage) {
    this.shard = shard;
    this.copy = copy;
    this.head = ChainHead.genesis(lineage.first(), shard);
    copy.document(shard.toString()).ifPresent(bytes -> load(new Decoder(bytes), lineage));
  }

  ChainHead head() {
    return head;
  }

  /// Returns the timestamp through which the copy has all commits of this shard (rule T41).
  Timestamp completeThrough() {
    return undecided.values().stream()
        .map(vote -> new Timestamp(vote.ts.packed() - 1))
        .reduce(Validator.closedAfter(head.header().time()), Timestamp::min);
  }

  /// Applies the next block, which must be verified.
  void append(Block block) {
    for (Value leaf : block.entries()) {
      if (!Receipt.isReceipt(leaf)) {
        Entry entry = Entry.decode(leaf);
        entry.verdict().ifPresent(verdict -> apply(entry.submission(), verdict));
      }
    }
    head = head.append(block);
  }

  private void apply(Submission submission, Decision verdict) {
    if (submission instanceof Submission.Decide decide) {
      Prepared vote = undecided.remove(decide.txn());
      if (vote != null && verdict instanceof Decision.Commit commit) {
        commit(vote.part, commit);
      }
    } else if (submission instanceof Arrival arrival && verdict instanceof Decision.Commit commit) {
      arrival.writes().forEach(write -> copy.write(shard, write, commit.ts()));
    } else if (submission instanceof SignedRequest signed
        && signed.request() instanceof Request.Vote(TxnPart part)
        && verdict instanceof Decision.Commit yes
        && !part.writes().isEmpty()) {
      if (part.isOnlyParticipant()) {
        commit(part, yes);
      } else {
        undecided.put(part.txn(), new Prepared(part, yes.ts()));
      }
    }
  }

  private void commit(TxnPart part, Decision.Commit commit) {
    ProgramEffects.of(part, commit.inputs())
        .writes()
        .forEach(write -> copy.write(shard, write, commit.ts()));
  }

  /// Adds the position to the copy's next flush. An undecided part is written only once.
  void save() {
    if (savedHeight == head.height()) {
      return;
    }
    undecided.forEach(
        (txn, vote) -> {
          if (!saved.remove(txn)) {
            var out = new Encoder();
            TxnFormats.writePart(vote.part, out);
            copy.putDocument(nameOf(txn), out.timestamp(vote.ts).toBytes());
          }
        });
    saved.forEach(decided -> copy.putDocument(nameOf(decided), new byte[0]));
    saved = new TreeSet<>(undecided.keySet());
    savedHeight = head.height();

    var out = new Encoder();
    head.header().write(out);
    head.history().write(out);
    out.i32(head.configuration().number()).list(List.copyOf(saved), (txn, to) -> to.txn(txn));
    copy.putDocument(shard.toString(), out.toBytes());
  }

  private void load(Decoder in, ConfigurationHistory lineage) {
    head = new ChainHead(Header.read(in), MerkleFrontier.read(in), lineage.get(in.i32()));
    savedHeight = head.height();
    saved.addAll(in.list(Integer.MAX_VALUE, Decoder::txn));
    for (TxnId txn : saved) {
      var vote = new Decoder(copy.document(nameOf(txn)).orElseThrow());
      undecided.put(txn, new Prepared(TxnFormats.readPart(vote), vote.timestamp()));
    }
  }

  private String nameOf(TxnId txn) {
    return shard + "/" + HexFormat.of().formatHex(new Encoder().txn(txn).toBytes());
  }
}
