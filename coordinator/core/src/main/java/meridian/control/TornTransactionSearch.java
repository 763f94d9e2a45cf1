package meridian.control;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import meridian.control.InspectionRequests.Question;
import meridian.directory.ChangeRefusedException;
import meridian.directory.RecoveryFinding;
import meridian.directory.RecoveryPlan;
import meridian.entry.SurvivorVotes;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.state.StateMessage.Committed;
import meridian.state.StateMessage.Inspection;

/// Finds the transactions that one shard has committed, and whose vote the survivors of another
/// lack (rule N27). It must precede the rebuild, after which shards soon forget old outcomes.
final class TornTransactionSearch {
  private static final int FINDINGS_MAX = 1_000;
  private static final Duration TIME_MAX = Duration.ofSeconds(10);

  /// Outcomes are ordered by when their transactions began. Most torn ones began just before the
  /// loss, so those are searched first.
  private static final long RECENT_MILLIS = 2_000;

  private final ControlPlaneHost host;
  private final RecoveryPlan plan;
  private final long beganNanos;
  private final SortedMap<String, RecoveryFinding> found = new TreeMap<>();
  private boolean isPartial;

  TornTransactionSearch(ControlPlaneHost host, RecoveryPlan plan) {
    this.host = host;
    this.plan = plan;
    this.beganNanos = host.monotonicNanos();
  }

  List<RecoveryFinding> run() throws ChangeRefusedException {
    Optional<Timestamp> oldest =
        plan.with(RecoveryPlan.Fate::isRebuilt).stream()
            .filter(shard -> !shard.equals(plan.directory()))
            .map(RecoveryPlan.Shard::completeThrough)
            .min(Comparator.naturalOrder());
    if (oldest.isPresent()) {
      Timestamp recent = Timestamp.ofMillis(Math.max(0, oldest.get().millis() - RECENT_MILLIS));
      search(recent, Timestamp.MAX);
      search(Timestamp.ZERO, recent);
    }
    List<RecoveryFinding> all =
        new ArrayList<>(found.values().stream().limit(FINDINGS_MAX).toList());
    if (isPartial || found.size() > FINDINGS_MAX) {
      all.add(
          new RecoveryFinding(
              "unchecked",
              "transactions",
              "more may be torn: the search has reached its limit, a damaged record, or outcomes that shards have forgotten"));
    }
    return all;
  }

  /// Reads, from all shards at once, the outcomes of the transactions that began in an interval.
  private void search(Timestamp from, Timestamp to) throws ChangeRefusedException {
    List<Question> open =
        plan.shards().stream()
            .skip(1)
            .flatMap(
                shard ->
                    shard
                        .best()
                        .map(
                            server ->
                                Question.commits(
                                    server, shard.id(), Optional.of(new TxnId(from, 0, 0, 0))))
                        .stream())
            .toList();
    while (!open.isEmpty()
        && found.size() <= FINDINGS_MAX
        && host.monotonicNanos() - beganNanos < TIME_MAX.toNanos()) {
      SortedMap<ShardId, Inspection> pages = ask(open);
      check(pages.values());
      open =
          open.stream()
              .map(
                  last ->
                      Question.commits(
                          last.server(),
                          last.shard(),
                          Optional.ofNullable(pages.get(last.shard())).flatMap(Inspection::next)))
              .filter(next -> next.after().filter(txn -> !txn.begin().isAfter(to)).isPresent())
              .toList();
    }
    isPartial |= !open.isEmpty();
  }

  private void check(Collection<Inspection> pages) throws ChangeRefusedException {
    List<Question> questions = new ArrayList<>();
    for (RecoveryPlan.Shard shard : plan.with(RecoveryPlan.Fate::isRebuilt)) {
      isPartial |=
          !shard.equals(plan.directory())
              && pages.stream()
                  .anyMatch(
                      page ->
                          !page.shard().equals(shard.id())
                              && page.watermark().isAfter(shard.completeThrough()));
      List<TxnId> suspects =
          pages.stream()
              .filter(page -> !page.shard().equals(shard.id()))
              .flatMap(page -> page.commits().stream())
              .filter(
                  commit ->
                      commit.participants().contains(shard.id())
                          && commit.ts().isAfter(shard.completeThrough()))
              .map(Committed::txn)
              .distinct()
              .toList();
      if (!suspects.isEmpty()) {
        questions.add(
            Question.missing(shard.best().orElseThrow(), shard.id(), suspects, otherVotes(shard)));
      }
    }
    for (Inspection answer : ask(questions).values()) {
      Set<TxnId> missing = new TreeSet<>(answer.missing());
      for (Inspection page : pages) {
        page.commits().stream()
            .filter(commit -> missing.contains(commit.txn()))
            .forEach(commit -> add(commit, page.shard(), answer.shard()));
      }
    }
  }

  /// Returns the leaderless votes of the second survivor, which the rebuild records too (rule O17).
  private Optional<SurvivorVotes> otherVotes(RecoveryPlan.Shard shard)
      throws ChangeRefusedException {
    if (shard.second().isEmpty()) {
      return Optional.of(SurvivorVotes.NONE);
    }
    return ask(List.of(Question.votes(shard.second().get(), shard.id()))).values().stream()
        .findFirst()
        .flatMap(Inspection::votes);
  }

  private void add(Committed commit, ShardId kept, ShardId lost) {
    String subject = commit.txn() + " in " + lost;
    String keys =
        commit.writes().stream()
            .map(write -> write.start().toString())
            .collect(Collectors.joining(", "));
    found.putIfAbsent(
        subject,
        new RecoveryFinding(
            RecoveryFinding.TORN,
            subject,
            "%s committed its part at %s%s"
                .formatted(
                    kept,
                    Instant.ofEpochMilli(commit.ts().millis()),
                    keys.isEmpty() ? "" : ", with writes such as " + keys)));
  }

  private SortedMap<ShardId, Inspection> ask(List<Question> questions)
      throws ChangeRefusedException {
    SortedMap<ShardId, Inspection> answers = host.census().inspections().ask(host, questions);
    isPartial |= answers.values().stream().anyMatch(Inspection::isPartial);
    return answers;
  }
}
