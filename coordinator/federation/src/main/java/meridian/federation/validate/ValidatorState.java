package meridian.federation.validate;

import meridian.federation.block.ChainHead;
import meridian.federation.membership.Configuration;
import meridian.federation.sending.ArrivalRules;
import meridian.federation.sending.Channels;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.ShardId;

/// The validator's state after a block, apart from the shard state and the [ChainIndex]. It is the
/// same on all replicas, and is never modified.
///
/// @param previous the configuration before that of `head`, or the first one
public record ValidatorState(
    ChainHead head,
    Configuration previous,
    Retention retention,
    LockFairnessTracker locks,
    ReconfigurationState governance,
    QuotaUsage usage,
    PruningConsent pruning,
    Channels channels) {
  public static ValidatorState genesis(Configuration first, ShardId shard) {
    return new ValidatorState(
        ChainHead.genesis(first, shard),
        first,
        new Retention(),
        new LockFairnessTracker(),
        new ReconfigurationState(),
        new QuotaUsage(),
        PruningConsent.NONE,
        new Channels().copyFor(first, shard));
  }

  public QuotaRules quotas() {
    return new QuotaRules(head.configuration(), head.header().shard(), usage, head.header().time());
  }

  public ArrivalRules arrivals() {
    return new ArrivalRules(head.configuration(), channels, head.header().time());
  }

  public static ValidatorState read(Decoder in) {
    ChainHead head = ChainHead.read(in);
    boolean managesSpace = head.configuration().managesSpace();
    return new ValidatorState(
        head,
        Configuration.read(in),
        Retention.read(in),
        LockFairnessTracker.read(in),
        ReconfigurationState.read(in, head.configuration()),
        managesSpace ? QuotaUsage.read(in) : new QuotaUsage(),
        managesSpace ? PruningConsent.read(in) : PruningConsent.NONE,
        head.configuration().peers().isEmpty() ? new Channels() : Channels.read(in));
  }

  public void write(Encoder out) {
    head.write(out);
    previous.write(out);
    retention.write(out);
    locks.write(out);
    governance.write(out, head.configuration());
    if (head.configuration().managesSpace()) {
      usage.write(out);
      pruning.write(out);
    }
    if (!head.configuration().peers().isEmpty()) {
      channels.write(out);
    }
  }
}
