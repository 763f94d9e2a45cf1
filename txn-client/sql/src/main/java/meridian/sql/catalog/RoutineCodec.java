package meridian.sql.catalog;

import java.util.Optional;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.SettingClause;
import meridian.sql.syntax.TriggerSource;

/// Encodes the fields of functions and triggers; see [DefinitionCodec].
final class RoutineCodec {
  private RoutineCodec() {}

  static void write(TupleWriter out, Definition.Routine function) {
    FunctionSource source = function.source();
    out.text(function.name());
    DefinitionCodec.writeAll(
        out, source.parameters(), one -> out.text(one.name()).text(one.type()));
    out.text(source.result()).bool(source.isSql()).text(source.body());
    out.text(source.volatility().name()).bool(source.isStrict()).text(function.comment());
    FunctionSource.Traits traits = source.traits();
    boolean hasTraits = !traits.equals(FunctionSource.Traits.NONE);
    if (hasTraits || !source.parameters().stream().allMatch(FunctionSource.Parameter::isPlain)) {
      for (FunctionSource.Parameter one : source.parameters()) {
        out.text(one.mode().name());
        one.initial().ifPresentOrElse(out::text, out::nullValue);
      }
    }
    if (hasTraits) {
      out.bool(traits.isProcedure());
      traits.definer().ifPresentOrElse(out::text, out::nullValue);
      DefinitionCodec.writeAll(
          out, traits.settings(), one -> out.text(one.name()).text(one.value().orElseThrow()));
    }
  }

  static Definition.Routine function(long number, TupleReader in) {
    String name = in.text();
    var source =
        new FunctionSource(
            DefinitionCodec.readAll(in, () -> new FunctionSource.Parameter(in.text(), in.text())),
            in.text(),
            in.bool(),
            in.text(),
            FunctionSource.Volatility.valueOf(in.text()),
            in.bool());
    String comment = in.text();
    source = in.isAtEnd() ? source : source.mapParameters(one -> completed(one, in));
    return new Definition.Routine(
        number, name, in.isAtEnd() ? source : source.with(traits(in)), comment);
  }

  private static FunctionSource.Traits traits(TupleReader in) {
    return new FunctionSource.Traits(
        in.bool(),
        DefinitionCodec.optional(in, in::text),
        DefinitionCodec.readAll(in, () -> new SettingClause(in.text(), Optional.of(in.text()))));
  }

  private static FunctionSource.Parameter completed(
      FunctionSource.Parameter plain, TupleReader in) {
    return new FunctionSource.Parameter(
        plain.name(),
        plain.type(),
        FunctionSource.Mode.valueOf(in.text()),
        DefinitionCodec.optional(in, in::text));
  }

  static void write(TupleWriter out, Definition.Trigger trigger) {
    TriggerSource source = trigger.source();
    out.text(trigger.table()).integer(trigger.function());
    out.text(source.name()).bool(source.isBefore());
    DefinitionCodec.writeAll(out, source.events(), event -> out.text(event.name()));
    source.condition().ifPresentOrElse(out::text, out::nullValue);
    DefinitionCodec.writeAll(out, source.arguments(), out::text);
    out.bool(trigger.isEnabled());
    if (!source.isPlain()) {
      DefinitionCodec.writeAll(out.bool(source.isForEachRow()), source.columns(), out::text);
    }
  }

  static Definition.Trigger trigger(long number, TupleReader in) {
    var plain = new Definition.Trigger(number, in.text(), in.integer(), source(in), in.bool());
    return in.isAtEnd()
        ? plain
        : plain.with(plain.source().firing(in.bool(), DefinitionCodec.readAll(in, in::text)));
  }

  private static TriggerSource source(TupleReader in) {
    return new TriggerSource(
        in.text(),
        in.bool(),
        DefinitionCodec.readAll(in, () -> TriggerSource.Event.valueOf(in.text())),
        DefinitionCodec.optional(in, in::text),
        DefinitionCodec.readAll(in, in::text));
  }
}
