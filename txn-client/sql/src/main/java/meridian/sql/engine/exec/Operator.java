package meridian.sql.engine.exec;

import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Frame;

/// A compiled operator. It is immutable: the state of a run is in the stream that it opens, and in
/// the frame.
public interface Operator {
  Batches open(Frame frame);
}
