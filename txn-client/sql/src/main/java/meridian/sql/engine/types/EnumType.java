package meridian.sql.engine.types;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.SqlError;

/// A user's enumerated type. A value is its label, and sorts by its place in the definition.
public final class EnumType extends Type<String> {
  private final List<String> labels;
  private final Map<String, Integer> places = new HashMap<>();

  public EnumType(int oid, int arrayOid, String name, List<String> labels) {
    super(new Identity(oid, arrayOid, name, Identifiers.quoteIdent(name), Category.ENUM, false));
    this.labels = List.copyOf(labels);
    labels.forEach(label -> places.put(label, places.size()));
  }

  public List<String> labels() {
    return labels;
  }

  @Override
  public String parse(String text, Context context) {
    return usable(labels.get(place(text)), context);
  }

  /// Returns a label, unless the transaction that has added it is still running.
  public String usable(String label, Context context) {
    if (context.isNewLabel(this, label)) {
      throw new SqlError(
          "55P04",
          "unsafe use of new value \"%s\" of enum type %s: commit it first".formatted(label, this));
    }
    return label;
  }

  private int place(String label) {
    Integer place = places.get(label);
    if (place == null) {
      throw SqlState.INVALID_TEXT_REPRESENTATION.error(
          "invalid input value for enum %s: \"%s\"", this, label);
    }
    return place;
  }

  @Override
  public String format(String value, Context context) {
    return value;
  }

  @Override
  protected String receive(ByteBuffer in, Context context) {
    return parse(TextType.decode(in), context);
  }

  @Override
  public byte[] toBinary(String value, Context context) {
    return TextType.TEXT.toBinary(value, context);
  }

  @Override
  public int compare(String left, String right) {
    return Integer.compare(place(left), place(right));
  }

  @Override
  public boolean equal(String left, String right) {
    return left.equals(right);
  }

  /// The label is stored, not its place.
  @Override
  public boolean hasOrderedKeys() {
    return false;
  }

  @Override
  public void store(TupleWriter out, String value, int modifier) {
    out.text(value);
  }

  @Override
  public String load(TupleReader in, int modifier) {
    return in.text();
  }

  @Override
  public boolean hasExactKeys(int modifier) {
    return true;
  }
}
