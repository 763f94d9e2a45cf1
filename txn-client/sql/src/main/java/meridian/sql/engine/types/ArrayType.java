package meridian.sql.engine.types;

import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.types.ArrayValue.Dimension;
import org.jspecify.annotations.Nullable;

/// The type of the arrays of one element type, in any number of dimensions. Its modifier applies to
/// each element. Get it from [Type#array].
public sealed class ArrayType extends Type<ArrayValue> permits VectorType {
  private final Type<Object> element;

  ArrayType(int oid, Type<?> element) {
    this(
        new Identity(
            oid,
            0,
            "_" + element.name(),
            element.sqlName() + "[]",
            element.category() == Category.PSEUDO ? Category.PSEUDO : Category.ARRAY,
            false),
        element);
  }

  ArrayType(Identity identity, Type<?> element) {
    super(identity);
    this.element = element.erased();
  }

  public Type<Object> element() {
    return element;
  }

  @Override
  public ArrayValue parse(String text, Context context) {
    return parse(text, NO_MODIFIER, context);
  }

  @Override
  public ArrayValue parse(String text, int modifier, Context context) {
    return ArrayText.parse(text)
        .map(item -> Members.parse((String) item, element, modifier, context));
  }

  @Override
  public String format(ArrayValue value, Context context) {
    return ArrayText.format(value.map(item -> item == null ? null : element.format(item, context)));
  }

  @Override
  protected ArrayValue receive(ByteBuffer in, Context context) {
    int count = in.getInt();
    ArrayValue.checkDimensions(count);
    if (count < 0 || (in.getInt() & ~1) != 0) {
      throw invalidBinary();
    }
    if (in.getInt() != element.oid()) {
      throw SqlState.DATATYPE_MISMATCH.error("binary data is not an array of %s", element);
    }
    var dimensions = new ArrayList<Dimension>();
    long size = count == 0 ? 0 : 1;
    for (int i = 0; i < count; i++) {
      int length = ArrayValue.checkSize(Integer.toUnsignedLong(in.getInt()));
      dimensions.add(new Dimension(in.getInt(), length));
      size = ArrayValue.checkSize(size * length);
    }
    var elements = new ArrayList<@Nullable Object>();
    while (elements.size() < size) {
      elements.add(Members.receive(in, element, context));
    }
    return new ArrayValue(dimensions, elements);
  }

  @Override
  public byte[] toBinary(ArrayValue value, Context context) {
    var out = new Members.Binary();
    out.putInt(value.dimensions().size());
    out.putInt(value.elements().stream().anyMatch(item -> item == null) ? 1 : 0);
    out.putInt(element.oid());
    for (Dimension dimension : value.dimensions()) {
      out.putInt(dimension.length());
      out.putInt(dimension.lower());
    }
    value.elements().forEach(item -> out.put(element, item, context));
    return out.toByteArray();
  }

  @Override
  public boolean isComparable() {
    return element.isComparable();
  }

  @Override
  public int compare(ArrayValue left, ArrayValue right) {
    Members.checkComparable(element);
    int order = 0;
    for (int i = 0; order == 0 && i < Math.min(left.size(), right.size()); i++) {
      order = Members.compare(element, left.elements().get(i), right.elements().get(i));
    }
    List<Dimension> a = left.dimensions();
    List<Dimension> b = right.dimensions();
    order = order != 0 ? order : Integer.compare(left.size(), right.size());
    order = order != 0 ? order : Integer.compare(a.size(), b.size());
    for (int i = 0; order == 0 && i < a.size(); i++) {
      order = Integer.compare(a.get(i).length(), b.get(i).length());
    }
    for (int i = 0; order == 0 && i < a.size(); i++) {
      order = Integer.compare(a.get(i).lower(), b.get(i).lower());
    }
    return order;
  }

  @Override
  public boolean equal(ArrayValue left, ArrayValue right) {
    return left.dimensions().equals(right.dimensions()) && compare(left, right) == 0;
  }

  @Override
  public int hash(ArrayValue value) {
    int hash = 1;
    for (Object item : value.elements()) {
      hash = 31 * hash + (item == null ? 0 : element.hash(item));
    }
    return hash;
  }

  @Override
  public int modifier(List<Integer> arguments) {
    return element.modifier(arguments);
  }

  @Override
  public String sqlName(int modifier) {
    return element.sqlName(modifier) + "[]";
  }

  @Override
  public ArrayValue fit(ArrayValue value, int modifier, boolean isExplicit) {
    return value.map(item -> item == null ? null : element.fit(item, modifier, isExplicit));
  }

  @Override
  public void store(TupleWriter out, ArrayValue value, int modifier) {
    write(out, value, (tuple, item) -> element.store(tuple, item, modifier));
  }

  /// A NULL element sorts first in a key, but last in [#compare].
  @Override
  public boolean hasOrderedKeys() {
    return false;
  }

  @Override
  public void storeKey(TupleWriter out, ArrayValue value, int modifier) {
    write(out, value, (tuple, item) -> element.storeKey(tuple, item, NO_MODIFIER));
  }

  /// The dimensions precede the elements, unless the array is a plain list that starts at 1.
  private static void write(
      TupleWriter out, ArrayValue value, BiConsumer<TupleWriter, Object> store) {
    var tuple = new TupleWriter(out::allowsNewForms);
    if (!value.isEmpty() && !value.dimensions().equals(List.of(new Dimension(1, value.size())))) {
      requireNewForms(out, "an array with several dimensions or a lower bound other than 1");
      tuple.beyond().integer(value.dimensions().size());
      value.dimensions().forEach(one -> tuple.integer(one.lower()).integer(one.length()));
    }
    for (Object item : value.elements()) {
      if (item == null) {
        tuple.nullValue();
      } else {
        store.accept(tuple, item);
      }
    }
    out.bytes(tuple.toBytes());
  }

  @Override
  public ArrayValue load(TupleReader in, int modifier) {
    var tuple = new TupleReader(in.bytes());
    var dimensions = new ArrayList<Dimension>();
    for (long left = tuple.skipIfBeyond() ? tuple.integer() : 0; left > 0; left--) {
      dimensions.add(new Dimension((int) tuple.integer(), (int) tuple.integer()));
    }
    var elements = new ArrayList<@Nullable Object>();
    while (!tuple.isAtEnd()) {
      elements.add(tuple.skipIfNull() ? null : element.load(tuple, modifier));
    }
    return dimensions.isEmpty() ? ArrayValue.of(elements) : new ArrayValue(dimensions, elements);
  }
}
