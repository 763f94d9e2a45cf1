package meridian.gateway.etcd.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.meridian.etcd.Event;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import meridian.model.Change;
import meridian.model.EtcdSpace;
import meridian.model.EtcdValue;
import meridian.model.Lifetime;
import meridian.model.Timestamp;
import meridian.model.Value;
import org.junit.jupiter.api.Test;

class CommitAssemblerTest {
  private static final Timestamp AT = EtcdSpace.timestamp(20);
  private static final Optional<Value> ROW =
      Optional.of(EtcdValue.created(0, ByteBuffer.allocate(1)).encode());

  private final CommitAssembler commits = new CommitAssembler(true, 10);

  @Test
  void thePartsOfARevisionAreOneCommit() {
    commits.add(AT, List.of(change(1, ROW, Optional.empty())), false);
    assertEquals(19, commits.through());
    assertEquals(List.of(), commits.take());
    commits.add(AT, List.of(change(2, Optional.empty(), ROW)), true);
    assertEquals(20, commits.through());
    List<Event> events = commits.take().getFirst().events();
    assertEquals(
        List.of(Event.EventType.PUT, Event.EventType.DELETE),
        events.stream().map(Event::getType).toList());
    assertEquals(20, events.getLast().getKv().getModRevision());
    assertEquals(7, events.getLast().getPrevKv().getModRevision());
  }

  @Test
  void theDeletionOfAnAbsentKeyIsNoEvent() {
    commits.add(AT, List.of(change(1, Optional.empty(), Optional.empty())), true);
    assertEquals(List.of(), commits.take());
    assertEquals(20, commits.through());
  }

  private static Change change(int key, Optional<Value> value, Optional<Value> old) {
    return new Change(
        EtcdSpace.stored(new byte[] {(byte) key}),
        AT,
        value,
        old,
        Lifetime.none(),
        old.map(_ -> EtcdSpace.timestamp(7)));
  }
}
