package meridian.federation.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.federation.model.ModelProposal.Certificate;

/// An entry of a block.
sealed interface ModelEntry {
  /// @param inputs see [ModelState#versions]
  record Receipt(ModelTxn txn, boolean isYes, int ts, long inputs) {
    static Receipt no(ModelTxn txn) {
      return new Receipt(txn, false, 0, 0);
    }
  }

  record Decision(boolean commits, int ts, long inputs) {
    static final Decision ABORT = new Decision(false, 0, 0);
  }

  record Vote(ModelRequest request, Receipt receipt) implements ModelEntry {}

  record Decide(ModelRequest request, Decision decision, Map<Integer, Certificate> proofs)
      implements ModelEntry {}

  record Fence(ModelTxn txn, Optional<Certificate> cause) implements ModelEntry {}

  record Collect(int watermark, List<Certificate> heads) implements ModelEntry {}
}
