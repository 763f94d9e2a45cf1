package meridian.sql.engine.json;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.TextType;
import meridian.sql.engine.types.Type;

/// The type `jsonb`. A row stores its text, as for `json`.
public final class JsonbType extends Type<Jsonb> {
  public static final JsonbType JSONB = new JsonbType();

  private static final Pattern STRING_OR_SPACE = Pattern.compile("(\"(?:[^\"\\\\]++|\\\\.)*+\")| ");

  /// The first byte of the binary form, which the text follows.
  private static final char VERSION = 1;

  private JsonbType() {
    super(new Identity(3802, 3807, "jsonb", "jsonb", Category.USER, false));
  }

  @Override
  public Jsonb parse(String text, Context context) {
    return Jsonb.parse(text);
  }

  @Override
  public String format(Jsonb value, Context context) {
    return value.toString();
  }

  @Override
  protected Jsonb receive(ByteBuffer in, Context context) {
    if (in.get() != VERSION) {
      throw invalidBinary();
    }
    return Jsonb.parse(TextType.decode(in));
  }

  @Override
  public byte[] toBinary(Jsonb value, Context context) {
    return (VERSION + value.toString()).getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public int compare(Jsonb left, Jsonb right) {
    return JsonbOrder.compare(left, right);
  }

  @Override
  public int hash(Jsonb value) {
    return JsonbOrder.hash(value);
  }

  /// Returns the text that a row holds for a value. A new value has no spaces between its tokens. A
  /// loaded one keeps its text, because the formats 1 to 4 did not normalize it, and their indexes
  /// can depend on it.
  public String storedText(Jsonb value) {
    String loaded = value.stored;
    return loaded != null ? loaded : STRING_OR_SPACE.matcher(value.toString()).replaceAll("$1");
  }

  @Override
  public void store(TupleWriter out, Jsonb value, int modifier) {
    out.bytes(storedText(value).getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public Jsonb load(TupleReader in, int modifier) {
    return asStored(new String(in.bytes(), StandardCharsets.UTF_8));
  }

  /// Returns a value whose [#storedText] is a given one.
  public Jsonb asStored(String text) {
    Jsonb value = Jsonb.parse(text);
    // The other kinds have one text, and shared instances.
    if (!value.kind().isScalar() || value.kind() == Json.Kind.NUMBER) {
      value.stored = text;
    }
    return value;
  }

  @Override
  public void storeKey(TupleWriter out, Jsonb value, int modifier) {
    out.bytes(JsonbOrder.key(value));
  }
}
