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
      queues.enter(Key.utf8(write.substring(0, 1)), false, () -> started.add(write));
    }
    assertEquals(List.of("a1", "b1"), started);
    queues.leave(Key.utf8("a"));
    assertEquals(List.of("a1", "b1", "a2"), started);
    queues.leave(Key.utf8("a"));
    queues.leave(Key.utf8("a"));
    queues.enter(Key.utf8("a"), false, () -> started.add("a4"));
    assertEquals(List.of("a1", "b1", "a2", "a3", "a4"), started);
  }

  @Test
  void plainPutsRunTogetherUpToALimitAndOvertakeNoOtherWrite() {
    var queues = new WriteQueues(Runnable::run);
    Key key = Key.utf8("a");
    var started = new StringBuilder();
    String full = "p".repeat(WriteQueues.PLAIN_PUTS_MAX);
    for (char write : (full + "pwpp").toCharArray()) {
      queues.enter(key, write == 'p', () -> started.append(write));
    }
    assertEquals(full, started.toString());
    for (int i = 0; i < WriteQueues.PLAIN_PUTS_MAX; i++) {
      queues.leave(key);
      assertEquals(full + "p", started.toString());
    }
    queues.leave(key);
    assertEquals(full + "pw", started.toString());
    queues.leave(key);
    assertEquals(full + "pwpp", started.toString());
  }
}
