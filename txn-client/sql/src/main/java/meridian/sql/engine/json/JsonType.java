package meridian.sql.engine.json;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.TextType;
import meridian.sql.engine.types.Type;

/// The type `json`. Its values cannot be compared.
public final class JsonType extends Type<JsonText> {
  public static final JsonType JSON = new JsonType();

  private JsonType() {
    super(new Identity(114, 199, "json", "json", Category.USER, false));
  }

  @Override
  public JsonText parse(String text, Context context) {
    return JsonText.parse(text);
  }

  @Override
  public String format(JsonText value, Context context) {
    return value.text();
  }

  @Override
  protected JsonText receive(ByteBuffer in, Context context) {
    return JsonText.parse(TextType.decode(in));
  }

  @Override
  public byte[] toBinary(JsonText value, Context context) {
    return value.text().getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public boolean isComparable() {
    return false;
  }

  @Override
  @SuppressWarnings("UnusedVariable")
  public int compare(JsonText left, JsonText right) {
    throw new IllegalStateException("json is not comparable");
  }

  @Override
  public void store(TupleWriter out, JsonText value, int modifier) {
    out.bytes(value.text().getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public JsonText load(TupleReader in, int modifier) {
    return new JsonText(new String(in.bytes(), StandardCharsets.UTF_8));
  }
}
