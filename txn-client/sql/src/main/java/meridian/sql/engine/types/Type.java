package meridian.sql.engine.types;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// A data type whose values are instances of `T`.
///
/// A restriction such as the length in `varchar(10)` is not part of the type. It is a *modifier*,
/// encoded as PostgreSQL encodes it, which columns and expressions carry beside their type.
public abstract class Type<T> implements Comparator<T> {
  /// The modifier of an unrestricted value.
  public static final int NO_MODIFIER = -1;

  /// How PostgreSQL's catalog identifies a type.
  ///
  /// @param name the name in `pg_type`, such as `int4`
  /// @param sqlName the name in messages, such as `integer`
  /// @param arrayOid the number of the type's array type, or 0 if it has none
  public record Identity(
      int oid, int arrayOid, String name, String sqlName, Category category, boolean isPreferred) {}

  private final Identity identity;
  private @Nullable ArrayType array;

  protected Type(Identity identity) {
    this.identity = identity;
  }

  /// Reads the text form. This is the only parser of the type: literals, casts from text,
  /// parameters and COPY all use it.
  public abstract T parse(String text, Context context);

  /// Reads the text form of a value that is to be stored under `modifier`.
  public T parse(String text, int modifier, Context context) {
    T value = parse(text, context);
    return modifier == NO_MODIFIER ? value : fit(value, modifier, false);
  }

  public abstract String format(T value, Context context);

  /// Reads the binary form of the wire protocol, which must fill `bytes`.
  public final T fromBinary(byte[] bytes, Context context) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      T value = receive(in, context);
      if (!in.hasRemaining()) {
        return value;
      }
    } catch (BufferUnderflowException truncated) {
      throw SqlState.PROTOCOL_VIOLATION.error("insufficient data left in message");
    }
    throw invalidBinary();
  }

  /// Reads the binary form from a buffer that holds nothing else. It may run past the end.
  protected abstract T receive(ByteBuffer in, Context context);

  public abstract byte[] toBinary(T value, Context context);

  /// Whether values can be compared, and therefore sorted and grouped.
  public boolean isComparable() {
    return true;
  }

  @Override
  public abstract int compare(T left, T right);

  /// Whether `compare` returns 0. A type overrides this if it knows a faster way.
  public boolean equal(T left, T right) {
    return compare(left, right) == 0;
  }

  /// Returns a hash code that is the same for equal values.
  public int hash(T value) {
    return value.hashCode();
  }

  /// Checks and encodes the numbers in parentheses after the type's name.
  public int modifier(List<Integer> arguments) {
    throw SqlState.SYNTAX_ERROR.error("type modifier is not allowed for type \"%s\"", name());
  }

  /// Returns the name with a modifier other than [#NO_MODIFIER], such as `numeric(5,2)`.
  public String sqlName(int modifier) {
    return sqlName();
  }

  /// Rounds, pads or refuses a value so that it obeys a modifier other than [#NO_MODIFIER].
  ///
  /// @param isExplicit whether a cast asks for it, which may truncate what an assignment refuses
  public T fit(T value, int modifier, boolean isExplicit) {
    return value;
  }

  /// Refuses a value, or NULL, that violates a constraint of this type. Only domains have any.
  public void check(@Nullable T value, Context context) {}

  /// Appends the value to a stored row, as one tuple element. The encoding must never change.
  public void store(TupleWriter out, T value, int modifier) {
    throw notStorable();
  }

  /// Reads what [#store] wrote.
  public T load(TupleReader in, int modifier) {
    throw notStorable();
  }

  /// Appends the value to a key, so that equal values have the same bytes and keys sort like their
  /// values. The encoding must never change.
  public void storeKey(TupleWriter out, T value, int modifier) {
    store(out, value, modifier);
  }

  /// Reads what [#storeKey] wrote. Unless the type [has exact keys][#hasExactKeys], it can fail or
  /// return another value.
  public T loadKey(TupleReader in, int modifier) {
    return load(in, modifier);
  }

  /// Whether a key keeps all of its value. It cannot if equal values can differ, as `1.0` and
  /// `1.00` do.
  public boolean hasExactKeys(int modifier) {
    return false;
  }

  /// Whether keys sort like their values, so that an index serves more than equality.
  public boolean hasOrderedKeys() {
    return true;
  }

  public final int oid() {
    return identity.oid();
  }

  public final String name() {
    return identity.name();
  }

  public final String sqlName() {
    return identity.sqlName();
  }

  public final Category category() {
    return identity.category();
  }

  /// Whether an ambiguous call favors this type over the others of its category.
  public final boolean isPreferred() {
    return identity.isPreferred();
  }

  /// Returns the type that a domain restricts. Any other type is its own base.
  public Type<T> base() {
    return this;
  }

  public final boolean hasArray() {
    return identity.arrayOid() != 0;
  }

  /// Returns the type of arrays of this type.
  public final ArrayType array() {
    if (!hasArray()) {
      throw SqlState.UNDEFINED_OBJECT.error("could not find array type for data type %s", this);
    }
    // Threads may race to create it, which is harmless because types are equal by their oid.
    ArrayType known = array;
    if (known == null) {
      known = new ArrayType(identity.arrayOid(), this);
      array = known;
    }
    return known;
  }

  /// Returns this type for code that handles the values of any type.
  @SuppressWarnings("unchecked")
  public final Type<Object> erased() {
    return (Type<Object>) this;
  }

  /// Returns the usual error for a text that [#parse] cannot read.
  public final SqlError invalidText(String text) {
    return SqlState.INVALID_TEXT_REPRESENTATION.error(
        "invalid input syntax for type %s: \"%s\"", this, text);
  }

  protected final SqlError invalidBinary() {
    return SqlState.INVALID_BINARY_REPRESENTATION.error(
        "incorrect binary data format for type %s", this);
  }

  /// Refuses a value that release 0.5.0 would misread, while the cluster can be rolled back to it.
  protected static void requireNewForms(TupleWriter out, String value) {
    if (!out.allowsNewForms()) {
      throw SqlError.unsupported(
          "storing " + value + " during an upgrade", "run `meridian admin upgrade finish` first");
    }
  }

  private SqlError notStorable() {
    return SqlError.unsupported("a column of type " + this, "store the value as text");
  }

  @Override
  public final boolean equals(@Nullable Object other) {
    return other instanceof Type<?> type && type.oid() == oid();
  }

  @Override
  public final int hashCode() {
    return oid();
  }

  @Override
  public final String toString() {
    return sqlName();
  }
}
