package meridian.program;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.Value;

/// The words that programs are written with in Java, to be imported statically:
///
/// ```java
/// Program move = Program.of(
///     require(get(alice).isAtLeast(10), text("alice has only ").join(get(alice))),
///     add(alice, number(-10)),
///     add(bob, number(10)),
///     returning("left", get(alice)));
/// ```
public final class Syntax {
  private Syntax() {}

  // --- data ---

  public static Datum text(String text) {
    return value(Value.utf8(text));
  }

  public static Datum number(long number) {
    return value(Value.number(number));
  }

  public static Datum value(Value value) {
    return new Datum.Constant(Optional.of(value));
  }

  /// The bytes of a key, to make another one of it.
  public static Datum key(Key key) {
    return value(Value.of(key.toByteArray()));
  }

  /// A tuple key whose parts may be computed: `tuple("job", get(next))`.
  ///
  /// @param parts each a constant as in [Key#tuple], a [TuplePart], or a computed [Datum]. A `join`
  ///   is a text, and any other Datum is a number.
  /// @throws IllegalArgumentException if one is anything else
  public static Datum tuple(Object... parts) {
    List<TuplePart> typed = Stream.of(parts).map(TuplePart::of).toList();
    List<Key> encoded = new ArrayList<>();
    for (TuplePart part : typed) {
      Optional<Key> constant = part.constant();
      if (constant.isEmpty()) {
        return new Datum.Tuple(typed);
      }
      encoded.add(constant.get());
    }
    return value(TuplePart.concatenate(encoded)); // Every release can run a constant.
  }

  /// A tuple part that is a text.
  public static TuplePart textPart(Datum value) {
    return new TuplePart(TuplePart.Type.TEXT, value);
  }

  /// A tuple part that is a byte string.
  public static TuplePart bytesPart(Datum value) {
    return new TuplePart(TuplePart.Type.BYTES, value);
  }

  /// A tuple part that is a boolean, from the text `true` or `false`.
  public static TuplePart booleanPart(Datum value) {
    return new TuplePart(TuplePart.Type.BOOLEAN, value);
  }

  /// A tuple part that is a UUID, from its text.
  public static TuplePart uuidPart(Datum value) {
    return new TuplePart(TuplePart.Type.UUID, value);
  }

  /// No value: what a key holds that is not there.
  public static Datum nothing() {
    return new Datum.Constant(Optional.empty());
  }

  /// An argument, or what `let` or `each` gave a name.
  public static Datum name(String name) {
    return new Datum.Name(name);
  }

  public static Datum get(Datum key) {
    return new Datum.Get(key);
  }

  public static Datum get(Key key) {
    return get(key(key));
  }

  public static Datum choose(Condition condition, Datum then, Datum otherwise) {
    return new Datum.Choice(condition, then, otherwise);
  }

  public static Condition not(Condition condition) {
    return new Condition.Not(condition);
  }

  // --- steps ---

  public static Step put(Datum key, Datum value) {
    return new Step.Put(key, value);
  }

  public static Step put(Key key, Datum value) {
    return put(key(key), value);
  }

  public static Step delete(Datum key) {
    return put(key, nothing());
  }

  public static Step delete(Key key) {
    return delete(key(key));
  }

  public static Step add(Datum key, Datum delta) {
    return new Step.Add(key, delta);
  }

  public static Step add(Key key, Datum delta) {
    return add(key(key), delta);
  }

  public static Step let(String name, Datum value) {
    return new Step.Let(name, value);
  }

  public static Step when(Condition condition, Step... then) {
    return new Step.If(condition, List.of(then), List.of());
  }

  public static Step when(Condition condition, List<Step> then, List<Step> otherwise) {
    return new Step.If(condition, then, otherwise);
  }

  public static Step each(String name, List<Datum> items, Step... steps) {
    return new Step.For(name, items, List.of(steps));
  }

  public static Step require(Condition condition, Datum otherwise) {
    return new Step.Require(condition, otherwise);
  }

  public static Step require(Condition condition, String otherwise) {
    return require(condition, text(otherwise));
  }

  public static Step returning(String name, Datum value) {
    return new Step.Return(name, value);
  }
}
