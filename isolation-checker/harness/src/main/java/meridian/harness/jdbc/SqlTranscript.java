package meridian.harness.jdbc;

import java.util.List;
import meridian.checker.Outcome;

/// The SQL of one transaction, as a line of `statements.jsonl`.
record SqlTranscript(String txn, String session, String level, Outcome outcome, List<Step> steps) {
  record Step(String sql, long sentMicros, long answeredMicros, String result) {
    static final String NO_ROWS = "no rows";
  }
}
