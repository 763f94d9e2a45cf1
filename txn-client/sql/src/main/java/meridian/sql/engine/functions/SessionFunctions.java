package meridian.sql.engine.functions;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.FloatType.FLOAT8;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.ObjectNameType.REGCLASS;
import static meridian.sql.engine.types.PseudoType.VOID;
import static meridian.sql.engine.types.TextType.NAME;
import static meridian.sql.engine.types.TextType.TEXT;

import java.time.Duration;
import java.util.OptionalLong;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.Sequences;
import meridian.sql.engine.types.SessionFacts;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.SystemObjects;
import meridian.sql.engine.types.TriggerDepth;
import org.jspecify.annotations.Nullable;

/// The functions that describe or change the session.
final class SessionFunctions {

  private SessionFunctions() {}

  static void declare(Rows rows) {
    rows.function("current_user session_user")
        .computes(NAME, call -> session(call).user())
        .stable();
    rows.function("current_database").computes(NAME, call -> session(call).database()).stable();
    rows.function("current_schema")
        .computes(
            NAME,
            call -> session(call).objects().currentSchemas(false).stream().findFirst().orElse(null))
        .stable();
    rows.function("current_schemas", BOOL)
        .stable(
            NAME.array(),
            (context, all) -> ArrayValue.of(SystemObjects.of(context).currentSchemas(all)));
    rows.function("version")
        .computes(
            TEXT, call -> "PostgreSQL " + call.context().setting("server_version").orElse("15"))
        .stable();
    rows.function("meridian_home").computes(TEXT, call -> session(call).home()).stable();
    rows.function("pg_sleep", FLOAT8)
        .computes(VOID, SessionFunctions::sleep)
        .volatility(Overload.Volatility.VOLATILE);
    declareSequences(rows);
    rows.function("pg_trigger_depth").computes(INT4, _ -> TriggerDepth.current()).stable();
    rows.function("set_config", TEXT, TEXT, BOOL)
        .computes(TEXT, SessionFunctions::set)
        .acceptsNulls()
        .volatility(Overload.Volatility.VOLATILE);
  }

  /// The catalog has the forms that take a name, which need not read the system tables.
  private static void declareSequences(Rows rows) {
    rows.function("nextval", REGCLASS)
        .computes(INT8, call -> Sequences.of(call.context()).next(sequence(call)))
        .volatility(Overload.Volatility.VOLATILE);
    rows.function("currval", REGCLASS)
        .computes(INT8, call -> Sequences.of(call.context()).current(sequence(call)))
        .volatility(Overload.Volatility.VOLATILE);
    rows.function("pg_sequence_last_value", REGCLASS)
        .computes(INT8, SessionFunctions::lastValue)
        .volatility(Overload.Volatility.VOLATILE);
    rows.function("setval", REGCLASS, INT8)
        .computes(INT8, SessionFunctions::setValue)
        .volatility(Overload.Volatility.VOLATILE);
    rows.function("setval", REGCLASS, INT8, BOOL)
        .computes(INT8, SessionFunctions::setValue)
        .volatility(Overload.Volatility.VOLATILE);
  }

  private static long sequence(Call call) {
    return session(call).objects().sequence(call.get(0, REGCLASS));
  }

  private static @Nullable Long lastValue(Call call) {
    OptionalLong last = Sequences.of(call.context()).lastReserved(sequence(call));
    return last.isPresent() ? last.getAsLong() : null;
  }

  private static long setValue(Call call) {
    long value = call.get(1, INT8);
    Sequences.of(call.context()).set(sequence(call), value, call.count() == 2 || call.get(2, BOOL));
    return value;
  }

  private static String sleep(Call call) {
    session(call).sleep(Duration.ofNanos(Math.max(0, (long) (call.get(0, FLOAT8) * 1e9))));
    return "";
  }

  private static SessionFacts session(Call call) {
    return SessionFacts.of(call.context());
  }

  private static @Nullable String set(Call call) {
    if (call.isNull(0)) {
      throw SqlState.NULL_VALUE_NOT_ALLOWED.error("SET requires parameter name");
    }
    String name = Ascii.toLowerCase(call.get(0, TEXT));
    session(call).set(name, (String) call.value(1), Boolean.TRUE.equals(call.value(2)));
    return call.context().setting(name).orElse(null);
  }
}
