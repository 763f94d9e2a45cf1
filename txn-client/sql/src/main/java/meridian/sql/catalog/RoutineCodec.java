package meridian.sql.catalog;

import java.util.Optional;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.TriggerSource;

/// Encodes the fields of functions and triggers; see [DefinitionCodec]. The layout has room for
/// clauses that are not supported.
final class RoutineCodec {
  private RoutineCodec() {}

  static void write(TupleWriter out, Definition.Routine function) {
    FunctionSource source = function.source();
    out.text(function.name());
    DefinitionCodec.writeAll(
        out, source.parameters(), one -> out.text(one.name()).text(one.type()).nullValue());
    out.text(source.result()).bool(source.isSql()).text(source.body());
    out.text(source.volatility().name()).bool(source.isStrict()).nullValue();
    out.text(function.comment());
  }

  static Definition.Routine function(long number, TupleReader in) {
    String name = in.text();
    var source =
        new FunctionSource(
            DefinitionCodec.readAll(in, () -> parameter(in)),
            in.text(),
            in.bool(),
            in.text(),
            FunctionSource.Volatility.valueOf(in.text()),
            in.bool());
    requireAbsent(in.skipIfNull(), "SET");
    return new Definition.Routine(number, name, source, in.text());
  }

  private static FunctionSource.Parameter parameter(TupleReader in) {
    var parameter = new FunctionSource.Parameter(in.text(), in.text());
    requireAbsent(in.skipIfNull(), "DEFAULT");
    return parameter;
  }

  private static void requireAbsent(boolean isAbsent, String clause) {
    if (!isAbsent) {
      throw SqlError.unsupported("a stored " + clause, "use the build that created it");
    }
  }

  static void write(TupleWriter out, Definition.Trigger trigger) {
    TriggerSource source = trigger.source();
    out.text(trigger.table()).integer(trigger.function());
    out.text(source.name()).bool(source.isBefore());
    DefinitionCodec.writeAll(out, source.events(), event -> out.text(event.name()));
    out.integer(0).bool(true);
    source.condition().ifPresentOrElse(out::text, out::nullValue);
    DefinitionCodec.writeAll(out, source.arguments(), out::text);
    out.bool(trigger.isEnabled()).text("");
  }

  static Definition.Trigger trigger(long number, TupleReader in) {
    String table = in.text();
    long function = in.integer();
    String name = in.text();
    boolean isBefore = in.bool();
    var events = DefinitionCodec.readAll(in, () -> TriggerSource.Event.valueOf(in.text()));
    requireAbsent(in.integer() == 0 && in.bool(), "UPDATE OF or FOR EACH STATEMENT");
    Optional<String> condition = in.skipIfNull() ? Optional.empty() : Optional.of(in.text());
    var source =
        new TriggerSource(name, isBefore, events, condition, DefinitionCodec.readAll(in, in::text));
    boolean isEnabled = in.bool();
    requireAbsent(in.text().isEmpty(), "COMMENT ON TRIGGER");
    return new Definition.Trigger(number, table, function, source, isEnabled);
  }
}
