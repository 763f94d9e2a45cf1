package meridian.revision;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import meridian.txn.CallbackResult;
import org.junit.jupiter.api.Test;

class RoundsTest {
  @Test
  void callersShareTheFirstRoundThatBeginsAfterTheirCall() {
    List<Consumer<CallbackResult<String>>> begun = new ArrayList<>();
    List<CallbackResult<String>> results = new ArrayList<>();
    var rounds = new Rounds<String>(begun::add);
    for (int i = 0; i < 3; i++) {
      rounds.join(results::add);
    }
    begun.get(0).accept(Steps.ok("first"));
    assertEquals(List.of(Steps.ok("first")), results);
    begun.get(1).accept(Steps.ok("second"));
    assertEquals(List.of(Steps.ok("first"), Steps.ok("second"), Steps.ok("second")), results);
    assertEquals(2, begun.size());
  }
}
