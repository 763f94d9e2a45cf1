package meridian.sql.engine.types;

import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.nio.ByteBuffer;
import java.util.List;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// A user's restriction of another type, whose values it shares.
public final class DomainType<T> extends Type<T> {
  /// A CHECK constraint, which a value passes unless the condition is false.
  public record Check(String name, Condition condition) {}

  /// A compiled condition on `VALUE`.
  public interface Condition {
    boolean isViolatedBy(@Nullable Object value, Context context);
  }

  private final Type<T> parent;
  private final int modifier;
  private final Collation collation;
  private final boolean isNotNull;
  private final List<Check> checks;

  /// @param parent the restricted type, which can be another domain
  public DomainType(
      int oid,
      int arrayOid,
      String name,
      Type<T> parent,
      int modifier,
      Collation collation,
      boolean isNotNull,
      List<Check> checks) {
    super(
        new Identity(oid, arrayOid, name, Identifiers.quoteIdent(name), parent.category(), false));
    this.parent = parent;
    this.modifier = parent instanceof DomainType<?> domain ? domain.modifier : modifier;
    this.collation = collation;
    this.isNotNull = isNotNull;
    this.checks = List.copyOf(checks);
  }

  @Override
  public Type<T> base() {
    return parent.base();
  }

  @Override
  public boolean hasOrderedKeys() {
    return parent.hasOrderedKeys();
  }

  public Collation collation() {
    return collation;
  }

  public boolean hasConstraints() {
    return isNotNull
        || !checks.isEmpty()
        || (parent instanceof DomainType<?> domain && domain.hasConstraints());
  }

  /// Whether it is the domain with an oid, or a domain over that.
  public boolean restricts(int domain) {
    return oid() == domain || (parent instanceof DomainType<?> inner && inner.restricts(domain));
  }

  /// The modifier of the base type.
  public int baseModifier() {
    return modifier;
  }

  @Override
  public void check(@Nullable T value, Context context) {
    if (value == null && isNotNull) {
      throw SqlState.NOT_NULL_VIOLATION.error("domain %s does not allow null values", this);
    }
    parent.check(value, context);
    for (Check check : checks) {
      if (check.condition().isViolatedBy(value, context)) {
        throw SqlState.CHECK_VIOLATION
            .error("value for domain %s violates check constraint \"%s\"", this, check.name())
            .with(SqlError.Part.CONSTRAINT, check.name())
            .with(SqlError.Part.DATATYPE, name());
      }
    }
  }

  @Override
  public T parse(String text, Context context) {
    T value = base().parse(text, modifier, context);
    check(value, context);
    return value;
  }

  @Override
  public String format(T value, Context context) {
    return parent.format(value, context);
  }

  @Override
  protected T receive(ByteBuffer in, Context context) {
    T received = base().receive(in, context);
    T value = modifier == NO_MODIFIER ? received : base().fit(received, modifier, false);
    check(value, context);
    return value;
  }

  @Override
  public byte[] toBinary(T value, Context context) {
    return parent.toBinary(value, context);
  }

  @Override
  public boolean isComparable() {
    return parent.isComparable();
  }

  @Override
  public int compare(T left, T right) {
    return parent.compare(left, right);
  }

  @Override
  public boolean equal(T left, T right) {
    return parent.equal(left, right);
  }

  @Override
  public int hash(T value) {
    return parent.hash(value);
  }

  @Override
  public void store(TupleWriter out, T value, int ignored) {
    base().store(out, value, modifier);
  }

  @Override
  public T load(TupleReader in, int ignored) {
    return base().load(in, modifier);
  }

  @Override
  public void storeKey(TupleWriter out, T value, int ignored) {
    base().storeKey(out, value, modifier);
  }

  @Override
  public T loadKey(TupleReader in, int ignored) {
    return base().loadKey(in, modifier);
  }

  @Override
  public boolean hasExactKeys(int ignored) {
    return base().hasExactKeys(modifier);
  }
}
