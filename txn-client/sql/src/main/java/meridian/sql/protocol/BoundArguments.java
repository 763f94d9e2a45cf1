package meridian.sql.protocol;

import java.util.Arrays;
import java.util.List;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.engine.session.Arguments;
import meridian.sql.engine.session.Format;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// The values of a Bind message. They are decoded again only if their types change.
final class BoundArguments implements Arguments {
  private static final int VALUE_BYTES = 64;

  private final List<byte @Nullable []> encoded;
  private final List<Format> formats;
  private final ClientEncoding encoding;
  private List<Type<?>> decodedAs = List.of();
  private List<@Nullable Object> decoded = List.of();

  BoundArguments(List<byte @Nullable []> encoded, List<Format> formats, ClientEncoding encoding) {
    this.encoded = encoded;
    this.formats = Conversation.expand(formats, encoded.size());
    this.encoding = encoding;
  }

  @Override
  public List<@Nullable Object> as(List<Type<?>> types, Context context) {
    if (!types.equals(decodedAs)) {
      @Nullable Object[] values = new Object[encoded.size()];
      for (int i = 0; i < values.length; i++) {
        values[i] =
            formats
                .get(i)
                .decode(encoded.get(i), types.get(i), Type.NO_MODIFIER, encoding, context);
      }
      decoded = Arrays.asList(values);
      decodedAs = types;
    }
    return decoded;
  }

  /// A decoded value takes up to twice the memory of its bytes.
  @Override
  public long bytes() {
    long sum = 0;
    for (byte[] value : encoded) {
      sum += VALUE_BYTES + (value == null ? 0 : 3L * value.length);
    }
    return sum;
  }
}
