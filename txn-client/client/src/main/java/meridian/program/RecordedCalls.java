package meridian.program;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.RequestResults;
import meridian.model.Value;

/// Internal: rewrites a program so that it runs at most once for a request id, and stores its
/// result in [RequestResults] (rule U8).
///
/// A federation's replicas recognize an agreed procedure by its rewritten steps. The rewriting is
/// therefore part of the validation rules, and must not change.
public final class RecordedCalls {
  /// The argument that holds the result's key. No program text can use a name with a space.
  public static final String KEY = "result key";

  /// The argument that is stored under that key.
  public static final String CONTENT = "result content";

  private static final String OPERAND = "result operand";
  private static final char SEPARATOR = '/';

  private RecordedCalls() {}

  /// Returns a call that gives up if `key` exists. Otherwise it acts like `call`, and also stores
  /// `content` under `key`, and each returned value under [#valuePrefix] and its name.
  public static ProgramCall of(ProgramCall call, Key key, Value content) {
    Map<String, Value> arguments = new TreeMap<>(call.arguments());
    arguments.put(KEY, Value.wrap(key.unsafeBytes()));
    arguments.put(CONTENT, content);
    return ProgramCall.of(new Program(call.program().version(), steps(call.program())), arguments);
  }

  public static Key valuePrefix(Key key) {
    byte[] prefix = Arrays.copyOf(key.unsafeBytes(), key.size() + 1);
    prefix[key.size()] = SEPARATOR;
    return Key.wrap(prefix);
  }

  public static List<Step> steps(Program program) {
    Datum key = Syntax.name(KEY);
    List<Step> steps = new ArrayList<>();
    steps.add(
        Syntax.require(Syntax.get(key).is(Syntax.nothing()), "the request id was used before"));
    steps.addAll(rewrite(program.steps()));
    steps.add(Syntax.put(key, Syntax.name(CONTENT)));
    return steps;
  }

  private static List<Step> rewrite(List<Step> steps) {
    return steps.stream().flatMap(RecordedCalls::rewrite).toList();
  }

  private static Stream<Step> rewrite(Step step) {
    Datum operand = Syntax.name(OPERAND);
    return switch (step) {
      case Step.Put(Datum key, Datum value) -> guarded(key, Syntax.put(operand, value));
      case Step.Add(Datum key, Datum delta) -> guarded(key, Syntax.add(operand, delta));
      case Step.Expire(Datum key, Datum ttlMillis) ->
          guarded(key, Syntax.expire(operand, ttlMillis));
      case Step.If(Condition condition, List<Step> then, List<Step> otherwise) ->
          Stream.of(Syntax.when(condition, rewrite(then), rewrite(otherwise)));
      case Step.For(String name, List<Datum> items, List<Step> body) ->
          Stream.of(new Step.For(name, items, rewrite(body)));
      case Step.Return(String name, Datum value) ->
          Stream.of(
              Syntax.let(OPERAND, value),
              Syntax.returning(name, operand),
              Syntax.when(
                  operand.exists(), Syntax.put(Syntax.name(KEY).join(SEPARATOR + name), operand)));
      case Step.Let let -> Stream.of(let);
      case Step.Require require -> Stream.of(require);
    };
  }

  /// Keeps one of the program's own writes out of the results. The rewritten program may write
  /// there, so a caller could otherwise pay from a result key, and create money.
  private static Stream<Step> guarded(Datum key, Step write) {
    Datum operand = Syntax.name(OPERAND);
    Condition isOutside =
        new Condition.Or(
            operand.isBefore(Syntax.key(RequestResults.ALL.start())),
            Syntax.not(operand.isBefore(Syntax.key(RequestResults.ALL.end().orElseThrow()))));
    return Stream.of(
        Syntax.let(OPERAND, key), Syntax.require(isOutside, "it writes a reserved key"), write);
  }
}
