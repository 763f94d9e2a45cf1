package meridian.storage.wal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class VarintsTest {
  @Test
  void theBytesAreThoseOfProtobufOnBothSidesOfEveryPowerOfTwo() throws IOException {
    long[] numbers =
        LongStream.range(0, Long.SIZE)
            .map(bit -> 1L << bit)
            .flatMap(power -> LongStream.of(power - 1, power, -power, -power - 1))
            .toArray();
    var expected = new ByteArrayOutputStream();
    var protobuf = CodedOutputStream.newInstance(expected);
    var writer = new Varints.Writer();
    for (long number : numbers) {
      protobuf.writeSInt64NoTag(number);
      writer.put(number);
    }
    protobuf.flush();
    assertArrayEquals(expected.toByteArray(), writer.toArray());

    var reader = new Varints.Reader(expected.toByteArray());
    for (long number : numbers) {
      assertEquals(number, reader.next());
    }
    assertFalse(reader.hasNext());
  }
}
