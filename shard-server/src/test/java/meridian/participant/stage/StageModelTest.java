package meridian.participant.stage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.participant.stage.StageModel.Access;
import meridian.participant.stage.StageModel.Rule;
import meridian.participant.stage.StageModel.Txn;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Searches all schedules of a [StageModel].
@Tag("slow")
class StageModelTest {
  private static List<Txn> everyTxn() {
    List<Txn> all = new ArrayList<>();
    for (Access x : Access.values()) {
      for (Access y : Access.values()) {
        all.add(new Txn(true, List.of(x, y), 0));
        all.add(new Txn(true, List.of(x, y), 1));
        if (x != Access.HOLD && y != Access.HOLD) {
          all.add(new Txn(false, List.of(x, y), 0));
        }
      }
    }
    return all;
  }

  private static Optional<String> violationOfPairs(Set<Rule> rules) {
    return everyTxn().stream()
        .flatMap(older -> everyTxn().stream().map(younger -> List.of(older, younger)))
        .flatMap(pair -> new StageModel(pair, rules).search().stream())
        .findFirst();
  }

  @Test
  void anyTwoTransactionsAreStrictlySerializableAndEnd() {
    assertEquals(Optional.empty(), violationOfPairs(EnumSet.allOf(Rule.class)));
  }

  @Test
  void soAreTwoStagesWithWriteSkewAndAnOrdinaryTransactionOfAnyAge() {
    for (int age = 0; age < 3; age++) {
      List<Txn> txns = new ArrayList<>();
      txns.add(new Txn(true, List.of(Access.HOLD, Access.WRITE), 1));
      txns.add(new Txn(true, List.of(Access.WRITE, Access.READ), 0));
      txns.add(age, new Txn(false, List.of(Access.READ, Access.WRITE), 0));
      var model = new StageModel(txns, EnumSet.allOf(Rule.class));

      assertEquals(Optional.empty(), model.search());
      assertTrue(model.states() > 1_000, model.states() + " states");
    }
  }

  @ParameterizedTest
  @EnumSource(Rule.class)
  void everyRuleIsNeeded(Rule omitted) {
    assertTrue(violationOfPairs(EnumSet.complementOf(EnumSet.of(omitted))).isPresent());
  }
}
