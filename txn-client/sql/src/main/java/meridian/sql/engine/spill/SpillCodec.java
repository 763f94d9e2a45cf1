package meridian.sql.engine.spill;

import static meridian.sql.engine.types.RecordType.RECORD;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import meridian.sql.engine.json.JsonText;
import meridian.sql.engine.json.Jsonb;
import meridian.sql.engine.time.Date;
import meridian.sql.engine.time.Interval;
import meridian.sql.engine.time.Time;
import meridian.sql.engine.time.TimeTz;
import meridian.sql.engine.time.Timestamp;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.NetworkAddress;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.SqlState;
import org.jspecify.annotations.Nullable;

/// Encodes values for one temporary file, exactly and without knowing their types. A value can also
/// be an array of values, such as a row. The bytes mean nothing to another instance.
public final class SpillCodec {
  private enum Tag {
    NULL,
    FALSE,
    TRUE,
    SHORT,
    INTEGER,
    LONG,
    FLOAT,
    DOUBLE,
    DECIMAL,
    STRING,
    BYTES,
    UUID,
    NETWORK,
    DATE,
    TIME,
    TIME_TZ,
    TIMESTAMP,
    INTERVAL,
    JSON,
    JSONB,
    ARRAY,
    RECORD,
    ROW
  }

  private static final Tag[] TAGS = Tag.values();
  private static final int BUFFER_BYTES = 1 << 13;

  /// The fields of the records so far, to which a record refers by number.
  private final List<List<Field>> shapes = new ArrayList<>();

  private final Map<List<Field>, Integer> shapeNumbers = new HashMap<>();
  private ByteBuffer out = ByteBuffer.allocate(BUFFER_BYTES);

  /// The number of bytes that have been written and not taken.
  public int size() {
    return out.position();
  }

  /// Returns what has been written since the last call.
  public byte[] take() {
    byte[] bytes = Arrays.copyOf(out.array(), out.position());
    out = out.capacity() > BUFFER_BYTES ? ByteBuffer.allocate(BUFFER_BYTES) : out.clear();
    return bytes;
  }

  public void write(@Nullable Object value) {
    switch (value) {
      case null -> tag(Tag.NULL);
      case Boolean truth -> tag(truth ? Tag.TRUE : Tag.FALSE);
      case Short n -> tag(Tag.SHORT).putShort(n);
      case Integer n -> tag(Tag.INTEGER).putInt(n);
      case Long n -> tag(Tag.LONG).putLong(n);
      case Float x -> tag(Tag.FLOAT).putFloat(x);
      case Double x -> tag(Tag.DOUBLE).putDouble(x);
      case String text -> write(Tag.STRING, text.getBytes(StandardCharsets.UTF_8));
      case byte[] bytes -> write(Tag.BYTES, bytes);
      case Object[] row -> write(Tag.ROW, Arrays.asList(row));
      case BigDecimal number -> {
        write(Tag.DECIMAL, number.unscaledValue().toByteArray());
        room(Integer.BYTES).putInt(number.scale());
      }
      case UUID id ->
          tag(Tag.UUID).putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
      case NetworkAddress network -> {
        write(Tag.NETWORK, network.address().toByteArray());
        room(2 * Integer.BYTES).putInt(network.width()).putInt(network.prefix());
      }
      case Date date -> tag(Tag.DATE).putInt(date.days());
      case Time time -> tag(Tag.TIME).putLong(time.micros());
      case TimeTz zoned ->
          tag(Tag.TIME_TZ).putLong(zoned.time().micros()).putInt(zoned.offsetSeconds());
      case Timestamp time -> tag(Tag.TIMESTAMP).putLong(time.micros());
      case Interval span ->
          tag(Tag.INTERVAL).putInt(span.months()).putInt(span.days()).putLong(span.micros());
      case JsonText json -> write(Tag.JSON, json.text().getBytes(StandardCharsets.UTF_8));
      case Jsonb json -> write(Tag.JSONB, json.toString().getBytes(StandardCharsets.UTF_8));
      case ArrayValue array -> {
        write(Tag.ARRAY, array.elements());
        room(1).put((byte) array.dimensions().size());
        for (ArrayValue.Dimension dimension : array.dimensions()) {
          room(2 * Integer.BYTES).putInt(dimension.lower()).putInt(dimension.length());
        }
      }
      case RecordValue record -> {
        write(Tag.RECORD, record.values());
        room(Integer.BYTES).putInt(shapeNumbers.computeIfAbsent(record.fields(), this::addShape));
      }
      default -> throw new IllegalArgumentException("not an SQL value: " + value.getClass());
    }
  }

  private int addShape(List<Field> fields) {
    shapes.add(fields);
    return shapes.size() - 1;
  }

  private void write(Tag tag, byte[] bytes) {
    tag(tag).putInt(bytes.length);
    room(bytes.length).put(bytes);
  }

  private void write(Tag tag, List<@Nullable Object> values) {
    tag(tag).putInt(values.size());
    values.forEach(this::write);
  }

  /// Writes a tag, and makes room for the longest value of a fixed size.
  @SuppressWarnings("EnumOrdinal") // a file does not outlive the process
  private ByteBuffer tag(Tag tag) {
    return room(1 + 2 * Long.BYTES).put((byte) tag.ordinal());
  }

  private ByteBuffer room(int bytes) {
    if (out.remaining() < bytes) {
      long size = 2L * out.position() + bytes;
      if (size >= Integer.MAX_VALUE - Long.BYTES) {
        throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("a row is too large for a temporary file");
      }
      out = ByteBuffer.allocate((int) size).put(out.flip());
    }
    return out;
  }

  public @Nullable Object read(ByteBuffer in) {
    return switch (TAGS[in.get()]) {
      case NULL -> null;
      case FALSE -> false;
      case TRUE -> true;
      case SHORT -> in.getShort();
      case INTEGER -> in.getInt();
      case LONG -> in.getLong();
      case FLOAT -> in.getFloat();
      case DOUBLE -> in.getDouble();
      case DECIMAL -> new BigDecimal(new BigInteger(bytes(in)), in.getInt());
      case STRING -> text(in);
      case BYTES -> bytes(in);
      case UUID -> new UUID(in.getLong(), in.getLong());
      case NETWORK -> new NetworkAddress(new BigInteger(bytes(in)), in.getInt(), in.getInt());
      case DATE -> new Date(in.getInt());
      case TIME -> new Time(in.getLong());
      case TIME_TZ -> new TimeTz(new Time(in.getLong()), in.getInt());
      case TIMESTAMP -> new Timestamp(in.getLong());
      case INTERVAL -> new Interval(in.getInt(), in.getInt(), in.getLong());
      case JSON -> new JsonText(text(in));
      case JSONB -> Jsonb.parse(text(in));
      case ROW -> values(in);
      case ARRAY -> {
        List<@Nullable Object> elements = Arrays.asList(values(in));
        var dimensions = new ArrayList<ArrayValue.Dimension>();
        for (int left = in.get(); left > 0; left--) {
          dimensions.add(new ArrayValue.Dimension(in.getInt(), in.getInt()));
        }
        yield new ArrayValue(dimensions, elements);
      }
      case RECORD -> {
        List<@Nullable Object> values = Arrays.asList(values(in));
        yield new RecordValue(shapes.get(in.getInt()), values);
      }
    };
  }

  private @Nullable Object[] values(ByteBuffer in) {
    @Nullable Object[] values = new Object[in.getInt()];
    for (int i = 0; i < values.length; i++) {
      values[i] = read(in);
    }
    return values;
  }

  private static String text(ByteBuffer in) {
    return new String(bytes(in), StandardCharsets.UTF_8);
  }

  private static byte[] bytes(ByteBuffer in) {
    byte[] bytes = new byte[in.getInt()];
    in.get(bytes);
    return bytes;
  }
}
