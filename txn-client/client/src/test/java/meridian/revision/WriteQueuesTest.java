package meridian.revision;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import meridian.model.Key;
import org.junit.jupiter.api.Test;

class WriteQueuesTest {
  @Test
  void theWritesOfAKeyRunOneAtATimeInOrder() {
    var queues = new WriteQueues(Runnable::run);
    List<String> started = new ArrayList<>();
    for (String write : List.of("a1", "a2", "b1", "a3")) {
      queues.enter(Key.utf8(write.substring(0, 1)), () -> started.add(write));
    }
    assertEquals(List.of("a1", "b1"), started);
    queues.leave(Key.utf8("a"));
    assertEquals(List.of("a1", "b1", "a2"), started);
    queues.leave(Key.utf8("a"));
    queues.leave(Key.utf8("a"));
    queues.enter(Key.utf8("a"), () -> started.add("a4"));
    assertEquals(List.of("a1", "b1", "a2", "a3", "a4"), started);
  }
}
