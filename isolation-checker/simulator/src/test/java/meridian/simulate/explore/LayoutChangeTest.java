package meridian.simulate.explore;

import static meridian.simulate.explore.ProcessorBudget.NO_DEADLINE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import meridian.mutants.Mutant;
import meridian.mutants.MutantBank;
import meridian.mutants.MutantLoader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A split, a merge and a member change, each with a transaction that is sent again to a
/// coordinator with a stale map. `meridian explore` accepts wider bounds.
@Tag("slow")
class LayoutChangeTest {
  private static final int THREADS = 2;

  /// One preemption lets each coordinator reach a different shard first. The other delays the abort
  /// of the vote under the stale map until the other shard queries it.
  private static final int MERGE_PREEMPTIONS = 2;

  @Test
  void aProgramThatIsSentTwiceDuringASplitRunsOnce() {
    assertComplete("split");
  }

  @Test
  void aTransactionThatIsSentTwiceDuringAMergeIsAtomic() {
    assertComplete("merge");
  }

  @Test
  void theSameHoldsIfTheKeysAreCopied() {
    assertComplete("split-copy");
    assertComplete("merge-copy");
  }

  @Test
  void aTransactionThatIsSentTwiceDuringAMemberChangeTakesEffectOnce() {
    assertComplete("members");
  }

  /// Checks the unmodified code within the bounds in which the merge mutant below is found.
  @Test
  void aTransactionWithLateMessagesAfterAMergeIsAtomic() {
    assertEquals("", story("merge", MERGE_PREEMPTIONS));
  }

  /// Q6: if a program were refused while its batch commits, the client would resend it under a new
  /// id, and it would run twice.
  @Test
  void aRefusalOfAProgramThatItsBatchCommitsIsFound() throws Exception {
    String story =
        storyWith("a program in a batch is refused under its own id", "story", "split", 0);
    assertTrue(story.contains("Fence(T1)") && story.contains("aborted"), story);
  }

  /// H8: if votes cast under different shard maps were combined, one shard would commit and another
  /// abort.
  @Test
  void votesOnTwoDivisionsThatAreAddedUpAreFound() throws Exception {
    String story =
        storyWith(
            "votes on two divisions among initial shards are added up",
            "story",
            "merge",
            MERGE_PREEMPTIONS);
    assertTrue(story.contains("Decide(T1, commit)") && story.contains("abort"), story);
  }

  /// H16: the target would lack an addition that the source had applied but not yet flushed.
  @Test
  void aParcelWithoutTheUnflushedRowsIsFound() throws Exception {
    for (String scenario : List.of("split", "merge")) {
      String story =
          storyWith("a parcel omits the unflushed rows", "storyFromTheStart", scenario, 0);
      assertTrue(story.contains("Attach") && story.contains("took effect in part"), story);
    }
  }

  @Test
  void aChangeThatNeverEndsIsFound() {
    Scenario members = Scenario.of("members", Optional.of(0)).afterChange();
    LayoutChange real = members.change().orElseThrow();
    LayoutChange unordered =
        new LayoutChange(
            LayoutChange.mapped(members.layout().map()),
            real.goal(),
            real.calmTicks(),
            real.copies());
    Scenario scenario =
        new Scenario(
            "unordered",
            members.layout(),
            members.wishes(),
            0,
            0,
            members.preemptions(),
            false,
            Optional.of(unordered));
    List<String> story = explored(scenario).story();
    assertTrue(story.getLast().contains("the change of s1 is not complete"), story::toString);
  }

  private static void assertComplete(String name) {
    Exploration.Result result = explored(Scenario.of(name, Optional.of(0)));
    assertEquals(Exploration.End.COMPLETE, result.end(), () -> String.join("\n", result.story()));
    assertTrue(result.counts().states() > 500, result.counts()::toString);
    assertTrue(result.counts().settledEnds() > 10, result.counts()::toString);
  }

  private static Exploration.Result explored(Scenario scenario) {
    return Exploration.run(scenario, THREADS, NO_DEADLINE, new ProcessorBudget());
  }

  /// Explores a scenario, and returns the trace of a violation, or an empty string. It is called
  /// through a mutant's class loader.
  static String story(String name, int preemptions) {
    return String.join(
        "\n", explored(Scenario.of(name, Optional.of(preemptions)).afterChange()).story());
  }

  /// Like [#story], but the transaction may also precede the change.
  static String storyFromTheStart(String name, int preemptions) {
    return String.join("\n", explored(Scenario.of(name, Optional.of(preemptions))).story());
  }

  private static String storyWith(String mutant, String method, String name, int preemptions)
      throws ReflectiveOperationException {
    Mutant chosen =
        MutantBank.all().stream()
            .filter(known -> known.name().equals(mutant))
            .findFirst()
            .orElseThrow();
    Method story =
        MutantLoader.of(chosen)
            .loadClass(LayoutChangeTest.class.getName())
            .getDeclaredMethod(method, String.class, int.class);
    story.setAccessible(true);
    return (String) story.invoke(null, name, preemptions);
  }
}
