package meridian.sql.engine.functions;

import static meridian.sql.engine.functions.Overload.Volatility.VOLATILE;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.PseudoType.VOID;
import static meridian.sql.engine.types.TextType.TEXT;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import meridian.sql.engine.types.SessionServices;
import meridian.sql.engine.types.Type;

/// The functions by which sessions coordinate: advisory locks, notifications, exported snapshots,
/// and the notes in which tools record their progress.
final class CoordinationFunctions {
  private CoordinationFunctions() {}

  static void declare(Rows rows) {
    declareLocks(rows, INT8);
    declareLocks(rows, INT4, INT4);
    action(rows.function("pg_advisory_unlock_all"), call -> services(call).unlockAll());
    action(
            rows.function("pg_notify", TEXT, TEXT),
            call -> services(call).notify(text(call, 0).orElse(""), text(call, 1).orElse("")))
        .acceptsNulls();
    rows.function("pg_export_snapshot")
        .computes(TEXT, call -> services(call).exportSnapshot())
        .volatility(VOLATILE);
    rows.function("meridian_note", TEXT)
        .computes(TEXT, call -> services(call).note(call.get(0, TEXT)).orElse(null))
        .volatility(VOLATILE);
    action(
            rows.function("meridian_set_note", TEXT, TEXT),
            call -> text(call, 0).ifPresent(name -> services(call).setNote(name, text(call, 1))))
        .acceptsNulls();
  }

  private static void declareLocks(Rows rows, Type<?>... key) {
    for (boolean isOfSession : List.of(true, false)) {
      String name = isOfSession ? "advisory_lock" : "advisory_xact_lock";
      action(
          rows.function("pg_" + name, key),
          call -> services(call).lock(key(call), isOfSession, true));
      rows.function("pg_try_" + name, key)
          .computes(BOOL, call -> services(call).lock(key(call), isOfSession, false))
          .volatility(VOLATILE);
    }
    rows.function("pg_advisory_unlock", key)
        .computes(BOOL, call -> services(call).unlock(key(call)))
        .volatility(VOLATILE);
  }

  private static Rows.Row action(Rows.Head head, Consumer<Call> effect) {
    return head.computes(
            VOID,
            call -> {
              effect.accept(call);
              return "";
            })
        .volatility(VOLATILE);
  }

  private static List<Long> key(Call call) {
    return IntStream.range(0, call.count()).mapToObj(i -> Long.valueOf(call.text(i))).toList();
  }

  private static Optional<String> text(Call call, int index) {
    return Optional.ofNullable((String) call.value(index));
  }

  private static SessionServices services(Call call) {
    return SessionServices.of(call.context());
  }
}
