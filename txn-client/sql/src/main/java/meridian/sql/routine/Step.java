package meridian.sql.routine;

import java.sql.SQLException;
import java.util.List;

/// A part of a [Program]. Each parser method returns the step that runs what it has read.
interface Step {
  Step NOTHING = frame -> {};

  /// Where a RETURN, EXIT or CONTINUE goes. The steps before that place are skipped.
  enum Jump {
    NONE,
    CONTINUE,
    EXIT,
    RETURN
  }

  /// A part of a step that has a result.
  interface Term<T> {
    T of(Frame frame) throws SQLException;
  }

  void run(Frame frame) throws SQLException;

  /// Runs steps until one jumps. The variables that they declare end with them.
  static Step scope(List<Step> steps) {
    return frame -> {
      int declared = frame.variables.count();
      try {
        for (int i = 0; i < steps.size() && frame.jump == Jump.NONE; i++) {
          steps.get(i).run(frame);
        }
      } finally {
        frame.variables.keep(declared);
      }
    };
  }
}
