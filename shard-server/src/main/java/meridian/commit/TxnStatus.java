package meridian.commit;

import meridian.log.Decision;
import meridian.model.Timestamp;
import meridian.program.Inputs;

/// What a shard can prove of a transaction, from chosen entries alone (rule R1).
public sealed interface TxnStatus {
  /// It voted YES at this timestamp and knows no outcome.
  ///
  /// @param inputs what the keys hold that the transaction's programs read here: locks keep it so
  ///   (rule Q2)
  /// @param division the participants that it voted with (rule H8)
  record Prepared(Timestamp ts, Inputs inputs, Participants division) implements TxnStatus {
    /// Among shards that the cluster began with.
    public Prepared(Timestamp ts, Inputs inputs) {
      this(ts, inputs, Participants.UNNAMED);
    }

    /// Of a transaction without programs.
    public Prepared(Timestamp ts) {
      this(ts, Inputs.NONE);
    }
  }

  /// It knows the outcome, or has refused.
  record Settled(Decision decision) implements TxnStatus {}

  /// It began before the watermark and is unknown: not committed, or settled everywhere (rule G3).
  record Forgotten() implements TxnStatus {}
}
