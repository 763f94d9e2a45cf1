package meridian.sql.engine.types;

import java.nio.ByteBuffer;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;

/// The type of the extension `citext`: a text that is compared in lower case. Each database gives
/// it another oid.

public final class CitextType extends Type<String> {
  /// The type for readers of rows and keys that have no catalog.
  public static final CitextType ENCODING = new CitextType(-2, "");

  private final String schema;

  public CitextType(int oid, String schema) {
    super(new Identity(oid, oid + 1, "citext", "citext", Category.STRING, false));
    this.schema = schema;
  }

  /// The schema of the type, and of its operators and functions.
  public String schema() {
    return schema;
  }

  /// Keys hold this form. As in PostgreSQL, it does not depend on the column's collation.
  private static String folded(String text) {
    var out = new StringBuilder(text.length());
    text.codePoints().map(Character::toLowerCase).forEach(out::appendCodePoint);
    return out.toString();
  }

  @Override
  public String parse(String text, Context context) {
    return text;
  }

  @Override
  public String format(String value, Context context) {
    return value;
  }

  @Override
  protected String receive(ByteBuffer in, Context context) {
    return TextType.decode(in);
  }

  @Override
  public byte[] toBinary(String value, Context context) {
    return TextType.TEXT.toBinary(value, context);
  }

  @Override
  public int compare(String left, String right) {
    return TextType.TEXT.compare(folded(left), folded(right));
  }

  @Override
  public int hash(String value) {
    return folded(value).hashCode();
  }

  /// Keys are in the order of UTF-16, for which plans make up only in a [TextType].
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
  public void storeKey(TupleWriter out, String value, int modifier) {
    out.text(folded(value));
  }
}
