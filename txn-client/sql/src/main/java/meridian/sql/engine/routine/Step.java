package meridian.sql.engine.routine;

import java.util.List;
import java.util.function.Consumer;

/// A compiled statement of a routine.
interface Step {
  Step NOTHING = _ -> Jump.NONE;

  Jump run(Activation call);

  /// Returns a step that never jumps.
  static Step of(Consumer<Activation> action) {
    return call -> {
      action.accept(call);
      return Jump.NONE;
    };
  }

  /// Runs steps until one jumps.
  static Step sequence(List<Step> steps) {
    return call -> {
      for (Step step : steps) {
        Jump jump = step.run(call);
        if (!jump.is(Jump.NONE)) {
          return jump;
        }
      }
      return Jump.NONE;
    };
  }
}
