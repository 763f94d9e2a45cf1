package meridian.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Explorations drop what is under way and changes nothing. Here is a scope so small that there is
/// time not to, and that comes to the same.
@Tag("slow")
class ReductionTest {
  /// What came of a search.
  ///
  /// @param states how many there are
  /// @param situations what nodes have come to and clients were told, whatever is under way
  private record Reached(int states, Set<List<Object>> situations) {}

  @Test
  void whatIsDroppedWouldHaveChangedNothing() {
    Scenario usual = Scenario.of("one-shard", Optional.empty());
    Scenario alone = usual.withWishes(usual.wishes().subList(0, 1)).with(1, 0);
    for (Scenario scenario : List.of(alone, alone.withSlowAnswers())) {
      Reached all = reached(new Moves(scenario, false));
      Reached fewer = reached(new Moves(scenario, true));
      assertEquals(all.situations(), fewer.situations());
      assertTrue(
          fewer.states() < all.states() * 4 / 5, () -> fewer.states() + " of " + all.states());
    }
  }

  private static Reached reached(Moves moves) {
    Set<Fingerprint> seen = new HashSet<>();
    Set<List<Object>> situations = new HashSet<>();
    ArrayDeque<State> next = new ArrayDeque<>(List.of(moves.initial()));
    while (!next.isEmpty()) {
      State state = next.remove();
      situations.add(situation(state));
      for (Move move : moves.enabled(state)) {
        State after = moves.after(state, move);
        if (seen.add(after.fingerprint())) {
          next.add(after);
        }
      }
    }
    return new Reached(seen.size(), situations);
  }

  private static List<Object> situation(State state) {
    List<Object> situation = new ArrayList<>(List.of(state.spent(), state.told().fingerprint()));
    for (NodeState local : state.locals()) {
      situation.add(local.fingerprint());
    }
    return situation;
  }
}
