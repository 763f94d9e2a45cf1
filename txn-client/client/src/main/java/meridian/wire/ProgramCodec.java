package meridian.wire;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.model.Key;
import meridian.model.Lifetime;
import meridian.model.Value;
import meridian.program.Condition;
import meridian.program.Datum;
import meridian.program.Footprint;
import meridian.program.Inputs;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.program.ProgramEnd;
import meridian.program.Step;
import meridian.program.TuplePart;

/// Encodes and decodes the messages of `program.proto`. Each instance handles one program and
/// tracks its nesting depth.
public final class ProgramCodec {
  /// The maximum nesting depth. Handwritten programs need no more, and deeper nesting could
  /// overflow the stack.
  static final int DEPTH_MAX = 200;

  private static final Datum.Operator[] OPERATORS = Datum.Operator.values();
  private static final TuplePart.Type[] PART_TYPES = TuplePart.Type.values();

  private int depth;

  private ProgramCodec() {}

  /// @throws IllegalArgumentException if the program is nested too deeply
  public static Value encode(ProgramCall call) {
    WireWriter out = new WireWriter();
    new ProgramCodec().call(out, call);
    return Value.wrap(out.toByteArray());
  }

  public static ProgramCall decode(Value bytes) throws BadMessage {
    return WireReader.readAll(bytes.unsafeBytes(), in -> new ProgramCodec().call(in));
  }

  private void call(WireWriter out, ProgramCall call) {
    out.message(1, call.program(), this::program);
    out.list(2, List.copyOf(call.arguments().entrySet()), ProgramCodec::argument);
    out.list(3, List.copyOf(call.footprint().reads()), ProgramCodec::key);
    out.list(4, List.copyOf(call.footprint().writes()), ProgramCodec::key);
  }

  private ProgramCall call(WireReader in) throws BadMessage {
    Program program = in.message(1, this::program);
    SortedMap<String, Value> arguments = new TreeMap<>();
    for (var argument : in.list(2, ProgramCodec::argument)) {
      arguments.put(argument.getKey(), argument.getValue());
    }
    SortedSet<Key> reads = new TreeSet<>(in.list(3, ProgramCodec::key));
    SortedSet<Key> writes = new TreeSet<>(in.list(4, ProgramCodec::key));
    return new ProgramCall(program, arguments, new Footprint(reads, writes));
  }

  private static void argument(WireWriter out, Map.Entry<String, Value> argument) {
    out.text(1, argument.getKey());
    out.bytes(2, argument.getValue().unsafeBytes());
  }

  private static Map.Entry<String, Value> argument(WireReader in) throws BadMessage {
    return Map.entry(in.text(1), ModelCodec.value(in, 2));
  }

  private static void key(WireWriter out, Key key) {
    out.bytes(1, key.unsafeBytes());
  }

  private static Key key(WireReader in) throws BadMessage {
    return ModelCodec.key(in, 1);
  }

  static void write(WireWriter out, int field, Program program) {
    out.message(field, program, new ProgramCodec()::program);
  }

  static Program read(WireReader in, int field) throws BadMessage {
    return in.message(field, new ProgramCodec()::program);
  }

  private void program(WireWriter out, Program program) {
    out.number(1, program.version());
    out.list(2, program.steps(), this::step);
  }

  private Program program(WireReader in) throws BadMessage {
    return new Program(in.smallNatural(1), in.list(2, this::step));
  }

  // --- steps ---

  private void step(WireWriter out, Step step) {
    deeperOrThrow();
    switch (step) {
      case Step.Put put -> out.message(1, put, this::put);
      case Step.Add add -> out.message(2, add, this::add);
      case Step.Expire(Datum key, Datum ttlMillis) ->
          out.message(8, List.of(key, ttlMillis), this::twoData);
      case Step.Let let -> out.message(3, let, this::let);
      case Step.If when -> out.message(4, when, this::when);
      case Step.For each -> out.message(5, each, this::each);
      case Step.Require require -> out.message(6, require, this::require);
      case Step.Return(String name, Datum value) ->
          out.message(7, new Step.Let(name, value), this::let);
    }
    depth--;
  }

  private Step step(WireReader in) throws BadMessage {
    deeper();
    Step step =
        switch (in.field()) {
          case 1 -> in.message(1, body -> new Step.Put(datum(body, 1), datum(body, 2)));
          case 2 -> in.message(2, body -> new Step.Add(datum(body, 1), datum(body, 2)));
          case 3 -> in.message(3, this::let);
          case 4 -> in.message(4, this::when);
          case 5 -> in.message(5, this::each);
          case 6 -> in.message(6, body -> new Step.Require(condition(body, 1), datum(body, 2)));
          case 7 -> {
            Step.Let let = in.message(7, this::let);
            yield new Step.Return(let.name(), let.value());
          }
          case 8 -> in.message(8, body -> new Step.Expire(datum(body, 1), datum(body, 2)));
          default -> throw ModelCodec.unknownCase(in);
        };
    depth--;
    return step;
  }

  private void put(WireWriter out, Step.Put put) {
    out.message(1, put.key(), this::datum);
    out.message(2, put.value(), this::datum);
  }

  private void add(WireWriter out, Step.Add add) {
    out.message(1, add.key(), this::datum);
    out.message(2, add.delta(), this::datum);
  }

  private void let(WireWriter out, Step.Let let) {
    out.text(1, let.name());
    out.message(2, let.value(), this::datum);
  }

  private Step.Let let(WireReader in) throws BadMessage {
    return new Step.Let(in.text(1), datum(in, 2));
  }

  private void when(WireWriter out, Step.If when) {
    out.message(1, when.condition(), this::condition);
    out.list(2, when.then(), this::step);
    out.list(3, when.otherwise(), this::step);
  }

  private Step.If when(WireReader in) throws BadMessage {
    return new Step.If(condition(in, 1), in.list(2, this::step), in.list(3, this::step));
  }

  private void each(WireWriter out, Step.For each) {
    out.text(1, each.name());
    out.list(2, each.items(), this::datum);
    out.list(3, each.steps(), this::step);
  }

  private Step.For each(WireReader in) throws BadMessage {
    return new Step.For(in.text(1), in.list(2, this::datum), in.list(3, this::step));
  }

  private void require(WireWriter out, Step.Require require) {
    out.message(1, require.condition(), this::condition);
    out.message(2, require.otherwise(), this::datum);
  }

  // --- data ---

  private void datum(WireWriter out, Datum datum) {
    deeperOrThrow();
    switch (datum) {
      case Datum.Constant(Optional<Value> value) -> {
        if (value.isPresent()) {
          out.bytesAlways(1, value.get().unsafeBytes());
        } else {
          out.flag(2, true);
        }
      }
      case Datum.Name(String name) ->
          out.bytesAlways(3, name.getBytes(java.nio.charset.StandardCharsets.UTF_8));
      case Datum.Get(Datum key) -> out.message(4, key, this::datum);
      case Datum.Arithmetic arithmetic -> out.message(5, arithmetic, this::arithmetic);
      case Datum.Join(Datum left, Datum right) ->
          out.message(6, List.of(left, right), this::twoData);
      case Datum.Choice choice -> out.message(7, choice, this::choice);
      case Datum.Tuple(List<TuplePart> parts) ->
          out.message(8, parts, (to, all) -> to.list(1, all, this::part));
    }
    depth--;
  }

  private Datum datum(WireReader in, int field) throws BadMessage {
    return in.message(field, this::datum);
  }

  private Datum datum(WireReader in) throws BadMessage {
    deeper();
    Datum datum =
        switch (in.field()) {
          case 1 -> new Datum.Constant(Optional.of(ModelCodec.value(in, 1)));
          case 2 -> ModelCodec.present(in, 2, new Datum.Constant(Optional.empty()));
          case 3 -> new Datum.Name(in.text(3));
          case 4 -> new Datum.Get(datum(in, 4));
          case 5 ->
              in.message(
                  5,
                  body ->
                      new Datum.Arithmetic(
                          body.choice(1, OPERATORS), datum(body, 2), datum(body, 3)));
          case 6 -> in.message(6, body -> new Datum.Join(datum(body, 1), datum(body, 2)));
          case 7 ->
              in.message(
                  7, body -> new Datum.Choice(condition(body, 1), datum(body, 2), datum(body, 3)));
          case 8 -> in.message(8, body -> new Datum.Tuple(body.list(1, this::part)));
          default -> throw ModelCodec.unknownCase(in);
        };
    depth--;
    return datum;
  }

  private void part(WireWriter out, TuplePart part) {
    out.choice(1, part.type());
    out.message(2, part.value(), this::datum);
  }

  private TuplePart part(WireReader in) throws BadMessage {
    return new TuplePart(in.choice(1, PART_TYPES), datum(in, 2));
  }

  private void twoData(WireWriter out, List<Datum> data) {
    out.message(1, data.getFirst(), this::datum);
    out.message(2, data.getLast(), this::datum);
  }

  private void arithmetic(WireWriter out, Datum.Arithmetic arithmetic) {
    out.choice(1, arithmetic.operator());
    out.message(2, arithmetic.left(), this::datum);
    out.message(3, arithmetic.right(), this::datum);
  }

  private void choice(WireWriter out, Datum.Choice choice) {
    out.message(1, choice.condition(), this::condition);
    out.message(2, choice.then(), this::datum);
    out.message(3, choice.otherwise(), this::datum);
  }

  // --- conditions ---

  private void condition(WireWriter out, Condition condition) {
    deeperOrThrow();
    switch (condition) {
      case Condition.Equal(Datum left, Datum right) ->
          out.message(1, List.of(left, right), this::twoData);
      case Condition.Less(Datum left, Datum right) ->
          out.message(2, List.of(left, right), this::twoData);
      case Condition.Before(Datum left, Datum right) ->
          out.message(3, List.of(left, right), this::twoData);
      case Condition.Not(Condition inner) -> out.message(4, inner, this::condition);
      case Condition.And(Condition left, Condition right) ->
          out.message(5, List.of(left, right), this::twoConditions);
      case Condition.Or(Condition left, Condition right) ->
          out.message(6, List.of(left, right), this::twoConditions);
    }
    depth--;
  }

  private Condition condition(WireReader in, int field) throws BadMessage {
    return in.message(field, this::condition);
  }

  private Condition condition(WireReader in) throws BadMessage {
    deeper();
    Condition condition =
        switch (in.field()) {
          case 1 -> in.message(1, body -> new Condition.Equal(datum(body, 1), datum(body, 2)));
          case 2 -> in.message(2, body -> new Condition.Less(datum(body, 1), datum(body, 2)));
          case 3 -> in.message(3, body -> new Condition.Before(datum(body, 1), datum(body, 2)));
          case 4 -> new Condition.Not(condition(in, 4));
          case 5 ->
              in.message(5, body -> new Condition.And(condition(body, 1), condition(body, 2)));
          case 6 -> in.message(6, body -> new Condition.Or(condition(body, 1), condition(body, 2)));
          default -> throw ModelCodec.unknownCase(in);
        };
    depth--;
    return condition;
  }

  private void twoConditions(WireWriter out, List<Condition> conditions) {
    out.message(1, conditions.getFirst(), this::condition);
    out.message(2, conditions.getLast(), this::condition);
  }

  private void deeper() throws BadMessage {
    if (++depth > DEPTH_MAX) {
      throw new BadMessage("a program nested more than " + DEPTH_MAX + " deep");
    }
  }

  private void deeperOrThrow() {
    if (++depth > DEPTH_MAX) {
      throw new IllegalArgumentException(
          "the program is nested more than " + DEPTH_MAX + " deep: name subexpressions with let");
    }
  }

  // --- inputs and results ---

  public static void inputs(WireWriter out, int field, Inputs inputs) {
    out.list(
        field,
        List.copyOf(inputs.values().entrySet()),
        (to, input) -> input(to, input, inputs.lifetime(input.getKey())));
  }

  public static Inputs inputs(WireReader in, int field) throws BadMessage {
    if (!in.has(field)) {
      return Inputs.NONE;
    }
    SortedMap<Key, Optional<Value>> values = new TreeMap<>();
    SortedMap<Key, Lifetime> lifetimes = new TreeMap<>();
    for (Input input : in.list(field, ProgramCodec::input)) {
      values.put(input.key(), input.value());
      if (!input.lifetime().isNone()) {
        lifetimes.put(input.key(), input.lifetime());
      }
    }
    return new Inputs(values, lifetimes);
  }

  private static void input(
      WireWriter out, Map.Entry<Key, Optional<Value>> input, Lifetime lifetime) {
    out.bytes(1, input.getKey().unsafeBytes());
    input.getValue().ifPresent(value -> out.bytesAlways(2, value.unsafeBytes()));
    LifetimeCodec.lifetime(out, 3, lifetime);
  }

  private record Input(Key key, Optional<Value> value, Lifetime lifetime) {}

  private static Input input(WireReader in) throws BadMessage {
    return new Input(key(in), optionalValue(in, 2), LifetimeCodec.lifetime(in, 3));
  }

  private static Optional<Value> optionalValue(WireReader in, int field) throws BadMessage {
    return in.has(field) ? Optional.of(ModelCodec.value(in, field)) : Optional.empty();
  }

  public static void end(WireWriter out, ProgramEnd end) {
    switch (end) {
      case ProgramEnd.Returned returned ->
          out.message(1, returned, (to, r) -> to.list(1, r.values(), ProgramCodec::returning));
      case ProgramEnd.GaveUp(String reason) ->
          out.bytesAlways(2, reason.getBytes(java.nio.charset.StandardCharsets.UTF_8));
      case ProgramEnd.Strayed strayed ->
          out.message(
              3,
              strayed,
              (to, s) -> {
                to.bytes(1, s.key().unsafeBytes());
                to.flag(2, s.isWrite());
              });
    }
  }

  public static ProgramEnd end(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 1 ->
          in.message(1, body -> new ProgramEnd.Returned(body.list(1, ProgramCodec::returning)));
      case 2 -> new ProgramEnd.GaveUp(in.text(2));
      case 3 ->
          in.message(3, body -> new ProgramEnd.Strayed(ModelCodec.key(body, 1), body.flag(2)));
      default -> throw ModelCodec.unknownCase(in);
    };
  }

  private static void returning(WireWriter out, ProgramEnd.Returning returning) {
    out.text(1, returning.name());
    returning.value().ifPresent(value -> out.bytesAlways(2, value.unsafeBytes()));
  }

  private static ProgramEnd.Returning returning(WireReader in) throws BadMessage {
    return new ProgramEnd.Returning(in.text(1), optionalValue(in, 2));
  }
}
