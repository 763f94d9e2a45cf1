package meridian.entry;

import java.util.Optional;
import meridian.model.AbortReason;
import meridian.model.Timestamp;
import meridian.program.Inputs;
import meridian.program.ProgramEnd;

/// How a transaction ended.
public sealed interface Decision {
  /// The transaction committed at this timestamp.
  ///
  /// @param inputs the values that its programs read; empty if it has none, or if no other shard
  ///   can need them
  /// @param end the program's result, if this is the decision of a single program
  record Commit(Timestamp ts, Inputs inputs, Optional<ProgramEnd> end) implements Decision {
    /// Creates the commit of a transaction without programs.
    public Commit(Timestamp ts) {
      this(ts, Inputs.NONE);
    }

    /// Creates the commit of a batch of programs.
    public Commit(Timestamp ts, Inputs inputs) {
      this(ts, inputs, Optional.empty());
    }

    /// Merges two records of the same commit.
    public Commit and(Commit other) {
      return new Commit(ts, inputs.isEmpty() ? other.inputs : inputs, end.or(() -> other.end));
    }

    /// Returns whether this has only a timestamp, without program inputs or a result.
    public boolean isPlain() {
      return inputs.isEmpty() && end.isEmpty();
    }
  }

  /// The transaction aborted, and can never commit.
  record Abort(AbortReason reason) implements Decision {
    /// Returns what a shard that has not refused the transaction logs. The reason's key may have to
    /// stay in other regions (rule C30).
    public AbortReason reasonForOthers() {
      return new AbortReason(
          reason.kind(), Optional.empty(), reason.holder(), reason.detail(), reason.isQuotaSpent());
    }
  }

  /// Returns whether both have the same outcome and commit timestamp. Abort reasons and program
  /// details may differ.
  default boolean agreesWith(Decision other) {
    return switch (this) {
      case Commit commit -> other instanceof Commit theirs && commit.ts.equals(theirs.ts);
      case Abort abort -> other instanceof Abort;
    };
  }
}
