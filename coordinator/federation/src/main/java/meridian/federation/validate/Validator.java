package meridian.federation.validate;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.federation.block.Block;
import meridian.federation.block.ChainHead;
import meridian.federation.entry.Announcement;
import meridian.federation.entry.BlockProofs;
import meridian.federation.entry.Entry;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Committee;
import meridian.federation.membership.SigningDomain;
import meridian.ledger.format.InvalidChain;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.state.ShardState;
import meridian.validation.LockTable;

/// The state machine of a federated shard. Leaders build blocks with it; followers and auditors
/// build them again and compare (rule J1).
///
/// Its *tip* is the applied state followed by the blocks that are not committed yet. Any method may
/// throw `CorruptRecord`, after which the validator is unusable.
public final class Validator {
  private final ShardState state;
  private final ChainIndex index;
  private ValidatorState applied;
  private SubmissionVerifier admission;
  private SettlementProgress settlement;
  private SpeculativeState tip;
  private Optional<LostCounters> lost = Optional.empty();

  /// @param applied the validator's state as of the same block as `state`
  public Validator(
      SigningDomain domain, ShardState state, ChainIndex index, ValidatorState applied) {
    this.state = state;
    this.index = index;
    this.applied = applied;
    this.admission =
        new SubmissionVerifier(
            new Committee(domain, applied.head().configuration(), state.shard()),
            applied.previous());
    this.tip = new SpeculativeState(state, index, applied, admission);
    this.settlement = tip.settlement();
  }

  /// Returns a timestamp that is closed after any block with this time (rule J5).
  public static Timestamp closedAfter(Timestamp blockTime) {
    return blockTime.minusMillis(
        SpeculativeState.CLOSED_LAG_MILLIS + SpeculativeState.CLOSE_MILLIS);
  }

  public BlockBuilder begin(Timestamp time) {
    return new BlockBuilder(tip, time, false);
  }

  public BlockBuilder beginNewView(Timestamp time) {
    return new BlockBuilder(tip, time, true);
  }

  /// Checks the contents of an untrusted child of the tip, and makes it the tip.
  ///
  /// @throws InvalidChain naming the block and its fault; call [#rewind] before anything else
  public void validate(Block block) {
    validate(block, Timestamp.MAX);
  }

  /// Like [#validate(Block)], for a replica that is about to vote.
  ///
  /// @param latest the latest time that a request may have, so that clients never see timestamps
  ///   that coordinators would refuse (rule J9)
  public void validate(Block block, Timestamp latest) {
    try {
      BlockBuilder rebuilt =
          new BlockBuilder(tip, block.header().time(), block.header().opensView());
      var proofs = new BlockProofs(tip.configuration());
      for (Value leaf : block.entries()) {
        if (!BlockBuilder.isDerived(leaf)) {
          CodecSupport.require(
              tip.opensView() || !rebuilt.isFull(), "it exceeds the limits of a block");
          rebuilt.add(checked(proofs.decode(leaf), latest), leaf);
        }
      }
      boolean isSame = rebuilt.finish().equals(block.contents());
      CodecSupport.require(isSame, "its receipts or its header do not follow from its entries");
    } catch (InvalidChain fault) {
      throw new InvalidChain(state.shard(), block.height(), String.valueOf(fault.getMessage()));
    }
  }

  private Entry checked(Entry entry, Timestamp latest) {
    Submission submission = entry.submission();
    CodecSupport.require(
        tip.admission().admits(submission),
        "an entry is not authentic, malformed or not permitted");
    CodecSupport.require(
        eligibility(submission) == Eligibility.READY,
        "an entry is repeated, premature or unfounded");
    CodecSupport.require(
        !(submission instanceof SignedRequest signed && signed.request().time().isAfter(latest)),
        "a request is too far ahead of this server's clock");
    Optional<Decision> verdict = VerdictRules.of(submission, tip);
    CodecSupport.require(
        VerdictRules.agree(entry.verdict(), verdict), "an entry has the wrong verdict");
    return entry;
  }

  /// Makes a child of the tip the new tip. It must be known to be valid.
  public void extend(Block block) {
    var rebuilt = new BlockBuilder(tip, block.header().time(), block.header().opensView());
    for (Value leaf : block.entries()) {
      if (!BlockBuilder.isDerived(leaf)) {
        rebuilt.add(Entry.decode(leaf), leaf);
      }
    }
    rebuilt.finish(Announcement.allIn(block.entries()));
  }

  /// Makes additions to damaged values lose their keys instead of failing. From then on, the state
  /// must not be read, and no block must be validated (rule D18).
  public void tolerateDamage() {
    lost = Optional.of(new LostCounters(state));
  }

  /// Returns and clears the keys that the next flush must mark as damaged.
  public List<Key> takeLostKeys() {
    return lost.map(LostCounters::takeUnmarked).orElse(List.of());
  }

  /// Discards all blocks that are not applied.
  public void rewind() {
    tip = new SpeculativeState(state, index, applied, admission);
  }

  /// Applies the oldest unapplied block.
  ///
  /// @param head the chain head after that block
  /// @param observer called right after each command is applied to the state
  public BlockEffects apply(ChainHead head, Consumer<LogEntry> observer) {
    SpeculativeState.Executed block = tip.apply(observer, lost);
    admission = block.admission();
    settlement = block.settlement();
    applied =
        new ValidatorState(
            head,
            admission.previous(),
            block.retention(),
            block.locks(),
            block.governance(),
            block.usage(),
            block.pruning(),
            block.channels());
    return block.effects();
  }

  /// Returns the submission's eligibility at the tip, using the time of the most recently begun
  /// block.
  public Eligibility eligibility(Submission submission) {
    return VerdictRules.eligibility(submission, tip);
  }

  /// The locks at the tip. Callers only read them.
  public LockTable locks() {
    return tip.tail().locks();
  }

  /// The memory taken by the decoded keys of unapplied blocks, and by the effects of their
  /// programs.
  public long computedBytes() {
    return tip.computedBytes();
  }

  public long tipHeight() {
    return tip.height();
  }

  public ShardState state() {
    return state;
  }

  public ChainIndex index() {
    return index;
  }

  public ValidatorState applied() {
    return applied;
  }

  /// Returns the submission verifier as of the last applied block.
  public SubmissionVerifier admission() {
    return admission;
  }

  /// Returns the settlement progress as of the last applied block.
  public SettlementProgress settlement() {
    return settlement;
  }
}
