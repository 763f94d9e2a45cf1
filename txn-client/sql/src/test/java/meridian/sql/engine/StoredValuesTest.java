package meridian.sql.engine;

import static meridian.sql.engine.types.Type.NO_MODIFIER;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.functions.Types;
import meridian.sql.engine.types.Type;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The encodings of times, JSON, bytes and addresses in rows and keys.
class StoredValuesTest {
  private final FixedContext context = new FixedContext();

  static Stream<Type<?>> types() {
    return Stream.of(
            "date time timetz timestamp timestamptz interval json jsonb bytea uuid inet cidr"
                .split(" "))
        .map(StoredValuesTest::type);
  }

  private static Type<Object> type(String name) {
    return Types.named(name).orElseThrow().erased();
  }

  @ParameterizedTest
  @MethodSource("types")
  void aRowKeepsEveryValue(Type<Object> type) {
    for (Object value : values(type)) {
      var in = new TupleReader(row(type, value));
      assertEquals(type.format(value, context), type.format(type.load(in, NO_MODIFIER), context));
      assertTrue(in.isAtEnd());
    }
  }

  @ParameterizedTest
  @MethodSource("types")
  void keysAndHashesAgreeWithComparisons(Type<Object> type) {
    List<Object> values = type.isComparable() ? values(type) : List.of();
    for (Object a : values) {
      for (Object b : values) {
        int order = Integer.signum(type.compare(a, b));
        int ofKeys = Integer.signum(Arrays.compareUnsigned(key(type, a), key(type, b)));
        assertTrue(
            type.hasOrderedKeys() ? order == ofKeys : (order == 0) == (ofKeys == 0),
            () -> a + " and " + b);
        assertTrue(order != 0 || type.hash(a) == type.hash(b), () -> a + " and " + b);
      }
    }
  }

  @Test
  void theEncodingsAreThoseOfEarlierReleases() {
    assertStored("date", "1969-12-30", new TupleWriter().integer(-2));
    assertStored("time", "00:00:01.5", new TupleWriter().integer(1_500_000_000));
    assertStored("timestamp", "1969-12-31 23:59:59.999999", new TupleWriter().integer(-1000));
    assertStored(
        "timestamp",
        "9999-12-31",
        new TupleWriter().integer(new BigInteger("253402214400000000000")));
    assertStored("uuid", "00000000-0000-0001-0000-000000000002", new TupleWriter().uuid(1, 2));
    assertStored("inet", "192.0.2.1/32", new TupleWriter().text("192.0.2.1"));
    assertStored("cidr", "192.0.2.1", new TupleWriter().text("192.0.2.1/32"));
    assertStored(
        "json", "[1,2]", new TupleWriter().bytes("[1,2]".getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void anInstantThatWasStoredWithAnOffsetKeepsItsKey() {
    Type<Object> type = type("timestamptz");
    byte[] row =
        new TupleWriter()
            .bytes(new TupleWriter().integer(1_000_000_000).integer(3600).toBytes())
            .toBytes();
    Object value = type.load(new TupleReader(row), NO_MODIFIER);
    assertEquals("1970-01-01 00:00:01+00", type.format(value, context));
    assertArrayEquals(new TupleWriter().integer(1_000_000_000).toBytes(), key(type, value));
  }

  private void assertStored(String name, String text, TupleWriter expected) {
    Type<Object> type = type(name);
    assertArrayEquals(expected.toBytes(), row(type, type.parse(text, context)), text);
  }

  private List<Object> values(Type<Object> type) {
    return Samples.valid(type).stream().map(text -> type.parse(text, context)).toList();
  }

  private static byte[] row(Type<Object> type, Object value) {
    var out = new TupleWriter();
    type.store(out, value, NO_MODIFIER);
    return out.toBytes();
  }

  private static byte[] key(Type<Object> type, Object value) {
    var out = new TupleWriter();
    type.storeKey(out, value, NO_MODIFIER);
    return out.toBytes();
  }
}
