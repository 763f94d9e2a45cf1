package meridian.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import meridian.model.EtcdSpace;
import meridian.model.EtcdValue;
import meridian.model.Key;
import meridian.model.Lifetime;
import meridian.model.Value;
import org.junit.jupiter.api.Test;

class EtcdCopiesTest {
  private static final Key KEY = EtcdSpace.stored(new byte[] {'a'});
  private static final ByteBuffer DATA = ByteBuffer.wrap(new byte[] {1});

  private static Optional<Value> copy(Key key, Value value, long revision) {
    return Row.of(key, Optional.of(value), Lifetime.none(), EtcdSpace.timestamp(revision)).value();
  }

  @Test
  void aKeyKeepsItsRevisionThroughEveryCopy() {
    Value first = copy(KEY, new EtcdValue(5, 0, 2, 7, DATA).encode(), 100).orElseThrow();
    assertEquals(new EtcdValue(5, 100, 2, 7, DATA), EtcdValue.decode(first));
    assertEquals(Optional.of(first), copy(KEY, first, 200));
  }

  @Test
  void aCopyNeverContinuesTheEpochOfItsSource() {
    Value epoch = Value.utf8("1f-0");
    assertNotEquals(epoch, copy(EtcdSpace.EPOCH, epoch, 100).orElseThrow());
  }

  @Test
  void theRowsOfConnectionsAreNotCopied() {
    for (Key key : List.of(EtcdSpace.MARK, EtcdSpace.LANES.next(), EtcdSpace.MEMBERS.next())) {
      assertEquals(Optional.empty(), copy(key, Value.EMPTY, 100));
    }
  }

  @Test
  void aValueInAnotherFormatIsCopiedUnchanged() {
    Value foreign = Value.utf8("written by release 0.5.0");
    assertEquals(Optional.of(foreign), copy(KEY, foreign, 100));
  }
}
