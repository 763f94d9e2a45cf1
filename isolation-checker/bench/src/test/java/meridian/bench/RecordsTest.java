package meridian.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Comparator;
import java.util.stream.LongStream;
import meridian.bench.load.Op;
import meridian.bench.load.Records;
import org.junit.jupiter.api.Test;

final class RecordsTest {
  @Test
  void everyRowIsLoadedOnceInKeyOrder() {
    var records = new Records(500, 20);
    assertEquals(
        LongStream.range(0, 500)
            .mapToObj(records::row)
            .sorted(Comparator.comparing(Op.Put::key))
            .toList(),
        records.all().toList());
  }
}
