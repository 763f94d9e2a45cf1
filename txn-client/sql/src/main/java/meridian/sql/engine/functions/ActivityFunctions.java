package meridian.sql.engine.functions;

import static meridian.sql.engine.functions.Overload.Volatility.STABLE;
import static meridian.sql.engine.functions.Overload.Volatility.VOLATILE;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;

import meridian.sql.engine.types.SessionFacts;
import meridian.sql.syntax.SqlError;

/// The functions that identify, cancel and end sessions.
final class ActivityFunctions {
  private ActivityFunctions() {}

  static void declare(Rows rows) {
    rows.function("pg_backend_pid")
        .computes(INT4, call -> SessionFacts.of(call.context()).processId())
        .volatility(STABLE);
    rows.function("pg_cancel_backend", INT4)
        .computes(BOOL, call -> signal(call, false))
        .volatility(VOLATILE);
    rows.function("pg_terminate_backend", INT4, INT8)
        .computes(BOOL, ActivityFunctions::terminate)
        .named("pid", "timeout")
        .defaults("0")
        .volatility(VOLATILE);
  }

  private static boolean terminate(Call call) {
    if (call.get(1, INT8) != 0) {
      throw SqlError.unsupported("waiting for a session to end", "poll pg_stat_activity");
    }
    return signal(call, true);
  }

  private static boolean signal(Call call, boolean terminates) {
    return SessionFacts.of(call.context()).signal(call.get(0, INT4), terminates);
  }
}
