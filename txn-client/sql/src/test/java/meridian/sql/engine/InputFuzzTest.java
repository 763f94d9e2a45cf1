package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.junit.jupiter.api.Test;

/// Feeds damaged text forms, binary forms and statements to the engine. Each must give a value that
/// survives a round trip, or an [SqlError]. A failure reports its seed and its input.
class InputFuzzTest {
  private static final long SEED = Long.getLong("engine.seed", 1);
  private static final int INPUTS = 20 * Integer.getInteger("engine.rounds", 3);

  private final RandomGenerator random = new SplittableRandom(SEED);
  private final Context context = new FixedContext();

  private static List<Type<Object>> types() {
    return Samples.TYPES.stream()
        .flatMap(type -> Stream.of(type.erased(), type.array().erased()))
        .filter(type -> !Samples.valid(type).isEmpty())
        .toList();
  }

  @Test
  void aTextIsReadOrRefused() {
    for (Type<Object> type : types()) {
      for (int i = 0; i < INPUTS; i++) {
        String text = Samples.mutated(type, random);
        attempt(type, text, () -> type.parse(text, context));
      }
    }
  }

  @Test
  void bytesAreReadOrRefused() {
    for (Type<Object> type : types()) {
      List<String> samples = Samples.valid(type);
      for (int i = 0; i < INPUTS; i++) {
        byte[] valid = type.toBinary(type.parse(samples.get(i % samples.size()), context), context);
        byte[] bytes =
            Arrays.copyOf(
                valid, Math.max(1, valid.length + (i % 4 == 0 ? random.nextInt(-2, 3) : 0)));
        bytes[random.nextInt(bytes.length)] =
            (byte) (random.nextBoolean() ? random.nextInt(-1, 3) : random.nextInt());
        attempt(type, HexFormat.of().formatHex(bytes), () -> type.fromBinary(bytes, context));
      }
    }
  }

  @Test
  void aStatementIsRunOrRefused() {
    for (int i = 0; i < 5 * INPUTS; i++) {
      String sql = Cases.damaged(random);
      Outcome outcome = Outcome.ofEngine(sql, TestCatalog.WITHOUT_TABLES, context);
      assertFalse(outcome.isDefect(), () -> "seed " + SEED + ": " + sql + ": " + outcome);
    }
  }

  private void attempt(Type<Object> type, String input, Supplier<Object> read) {
    String place = "seed " + SEED + ", " + type + " from " + input;
    Object value;
    try {
      value = read.get();
    } catch (SqlError _) {
      return;
    } catch (RuntimeException defect) {
      throw new AssertionError(place, defect);
    }
    String text = type.format(value, context);
    Object copy = type.fromBinary(type.toBinary(value, context), context);
    assertEquals(text, type.format(copy, context), place);
    assertTrue(
        !type.isComparable() || (type.equal(value, copy) && type.hash(value) == type.hash(copy)),
        place);
  }
}
