package meridian.gateway.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChunkWindowTest {
  @Test
  void waitsOnlyWhenItIsFullAndAtTheEnd() {
    List<Integer> awaited = new ArrayList<>();
    var window = new ChunkWindow<Integer>(awaited::add);
    List.of(1, 2, 3).forEach(window::add);
    assertEquals(List.of(), awaited);
    List.of(4, 5).forEach(window::add);
    assertEquals(List.of(1, 2), awaited);
    window.drain();
    assertEquals(List.of(1, 2, 3, 4, 5), awaited);
  }
}
