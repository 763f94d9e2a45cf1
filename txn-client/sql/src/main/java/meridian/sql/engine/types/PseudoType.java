package meridian.sql.engine.types;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import meridian.sql.syntax.SqlError;

/// The types that stand for other types in signatures, the type of a literal before its context is
/// known, and `void`.
public final class PseudoType<T> extends Type<T> {
  /// A quoted literal, NULL or a parameter whose type is still to be inferred.
  public static final PseudoType<String> UNKNOWN =
      new PseudoType<>(705, "unknown", Category.UNKNOWN);

  /// The result of a function that returns nothing. Its only value is the empty string.
  public static final PseudoType<String> VOID = pseudo(2278, "void");

  /// The result type of a function that only a trigger can call.
  public static final PseudoType<Object> TRIGGER = pseudo(2279, "trigger");

  /// Accepts each argument as it is.
  public static final PseudoType<Object> ANY = pseudo(2276, "any");

  // All arguments of these types must agree exactly in their element type.
  public static final PseudoType<Object> ANYELEMENT = pseudo(2283, "anyelement");
  public static final PseudoType<Object> ANYNONARRAY = pseudo(2776, "anynonarray");
  public static final PseudoType<Object> ANYENUM = pseudo(3500, "anyenum");
  public static final PseudoType<ArrayValue> ANYARRAY = pseudo(2277, "anyarray");

  // The arguments of these types are converted to a common element type.
  public static final PseudoType<Object> ANYCOMPATIBLE = pseudo(5077, "anycompatible");
  public static final PseudoType<ArrayValue> ANYCOMPATIBLEARRAY =
      pseudo(5078, "anycompatiblearray");

  private PseudoType(int oid, String name, Category category) {
    super(new Identity(oid, 0, name, name, category, false));
  }

  private static <T> PseudoType<T> pseudo(int oid, String name) {
    return new PseudoType<>(oid, name, Category.PSEUDO);
  }

  @Override
  @SuppressWarnings("unchecked")
  public T parse(String text, Context context) {
    if (!equals(UNKNOWN) && !equals(VOID)) {
      throw SqlError.unsupported("a value of type " + this, "cast it to an actual type");
    }
    return (T) (equals(VOID) ? "" : text);
  }

  @Override
  public String format(T value, Context context) {
    return value.toString();
  }

  @Override
  protected T receive(ByteBuffer in, Context context) {
    return parse(TextType.decode(in), context);
  }

  @Override
  public byte[] toBinary(T value, Context context) {
    return format(value, context).getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public boolean isComparable() {
    return false;
  }

  @Override
  @SuppressWarnings("UnusedVariable")
  public int compare(T left, T right) {
    throw new IllegalStateException(this + " is not comparable");
  }
}
