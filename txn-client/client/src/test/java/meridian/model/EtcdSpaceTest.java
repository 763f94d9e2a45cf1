package meridian.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EtcdSpaceTest {
  @Test
  void eachLaneIsInOneBlock() {
    assertEquals(
        IntStream.range(0, Lane.COUNT).boxed().toList(),
        IntStream.range(0, LaneBlocks.COUNT)
            .mapToObj(block -> LaneBlocks.lanes(LaneBlocks.block(LaneBlocks.row(block))))
            .flatMap(List::stream)
            .sorted()
            .toList());
  }

  private static final Timestamp NOW = at("2027-01-09T12:00:00Z");

  private static Timestamp at(String time) {
    return Timestamp.ofMillis(Instant.parse(time).toEpochMilli());
  }

  @Test
  void eachLaneHasRevisionsOfItsOwn() {
    for (int number = 0; number < Lane.COUNT; number++) {
      Timestamp least = new Timestamp(NOW.packed() + 12_345);
      Timestamp ts = Lane.of(number, NOW.plusMillis(20)).roundUp(least);
      assertEquals(number, EtcdSpace.revision(ts) % Lane.COUNT);
      assertEquals(ts, EtcdSpace.timestamp(EtcdSpace.revision(ts)));
      assertTrue(!ts.isBefore(least) && ts.packed() - least.packed() < Lane.PERIOD);
    }
  }

  @Test
  void revisionsFitADoubleAndAnyNumberHasATimestamp() {
    assertTrue(EtcdSpace.revision(at("2057-01-01T00:00:00Z")) < 1L << 53);
    assertEquals(0, EtcdSpace.revision(Timestamp.ZERO));
    assertEquals(EtcdSpace.timestamp(0), EtcdSpace.timestamp(Long.MIN_VALUE));
    assertTrue(EtcdSpace.timestamp(Long.MAX_VALUE).isAfter(NOW));
  }

  @Test
  void aValueKeepsItsCreationAndItsImportedRevision() {
    ByteBuffer data = ByteBuffer.wrap(new byte[] {1, 2});
    Timestamp later = NOW.plusMillis(1);
    EtcdValue first = EtcdValue.decode(EtcdValue.created(7, data).encode()).committedAt(NOW);
    long created = EtcdSpace.revision(NOW);
    assertEquals(new EtcdValue(created, created, 1, 7, data), first);
    assertEquals(first, EtcdValue.decode(first.encode()).committedAt(later));
    assertEquals(
        new EtcdValue(created, EtcdSpace.revision(later), 2, 0, data),
        EtcdValue.decode(first.replacedBy(0, data).encode()).committedAt(later));
    assertThrows(IllegalArgumentException.class, () -> EtcdValue.decode(Value.utf8("native")));
  }

  @Test
  void applicationsNeitherWriteNorDeleteTheSpace() {
    for (Key key : List.of(EtcdSpace.MARK, EtcdSpace.stored(new byte[] {'a'}))) {
      assertTrue(ReservedKeys.complaintAboutWriting(key).isPresent());
      assertTrue(ReservedKeys.outside(KeyRange.ALL).stream().noneMatch(r -> r.contains(key)));
    }
  }
}
