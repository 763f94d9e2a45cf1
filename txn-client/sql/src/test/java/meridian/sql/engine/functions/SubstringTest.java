package meridian.sql.engine.functions;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Random;
import org.junit.jupiter.api.Test;

class SubstringTest {
  @Test
  void findsWhatTheJdkFinds() {
    var random = new Random(1);
    for (int round = 0; round < 2_000; round++) {
      var text = new StringBuilder();
      random.ints(400, 0, 40).forEach(number -> text.append(number == 0 ? 'b' : 'a'));
      int from = random.nextInt(250);
      String part = text.substring(from, from + random.nextInt(150));
      int start = random.nextInt(200);
      assertEquals(text.indexOf(part, start), new Substring(part).indexIn(text.toString(), start));
    }
  }
}
