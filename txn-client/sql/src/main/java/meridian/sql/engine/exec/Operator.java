package meridian.sql.engine.exec;

import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Frame;

/// A compiled operator. It is immutable: the state of a run is in the stream that it opens, and in
/// the frame.
public interface Operator {
  Batches open(Frame frame);

  /// Like [#open], for a caller that will read no more than `count` rows.
  default Batches first(long count, Frame frame) {
    return open(frame);
  }
}
