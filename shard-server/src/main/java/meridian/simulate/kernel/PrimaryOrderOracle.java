package meridian.simulate.kernel;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.entry.Ballot;
import meridian.entry.LogEntry;
import meridian.model.Invariant;
import meridian.model.ShardId;
import meridian.paxos.PaxosMessage;

/// Checks Zab's primary order on one group's chosen entries: each must follow the same entries as
/// it did in the log of the leader that created it. Otherwise a vote would be applied to a state
/// other than the one that its leader validated it against (rule P11).
///
/// The oracle learns a leader's entries from both the leader's disk and its messages, because
/// followers can choose an entry that never reaches the leader's disk.
final class PrimaryOrderOracle {
  /// An entry that a leader has appended.
  ///
  /// @param entry empty while the entry was only sent without its content, to avoid sending that
  ///   twice (rule E6)
  /// @param after the origin of the previous slot in the leader's log; zero if that is not known
  private record Appended(Optional<LogEntry> entry, Ballot after) {
    Appended completedBy(Appended later) {
      return new Appended(entry.or(later::entry), after.equals(Ballot.ZERO) ? later.after : after);
    }
  }

  private final ShardId shard;
  private final Map<Ballot, Map<Long, Appended>> byOrigin = new TreeMap<>();

  PrimaryOrderOracle(ShardId shard) {
    this.shard = shard;
  }

  /// Records that the leader that created an entry has written it to its own log.
  void written(LogEntry entry, DurableLog log) {
    long before = entry.slot() - 1;
    note(entry, true, log.holds(before) ? log.get(before).origin() : Ballot.ZERO);
  }

  void sent(PaxosMessage.Accept m) {
    Ballot after = m.originPrev();
    for (LogEntry entry : m.entries()) {
      if (entry.origin().equals(m.ballot())) {
        note(entry, m.bare().isEmpty(), after);
      }
      after = entry.origin();
    }
  }

  private void note(LogEntry entry, boolean isWhole, Ballot after) {
    var appended = new Appended(isWhole ? Optional.of(entry) : Optional.empty(), after);
    byOrigin
        .computeIfAbsent(entry.origin(), _ -> new TreeMap<>())
        .merge(entry.slot(), appended, Appended::completedBy);
  }

  /// Checks the next chosen entry. All earlier entries have passed this check, so the ballot in
  /// which the last one was appended identifies that whole prefix.
  ///
  /// @param previous the ballot in which the previous chosen entry was appended; zero for the first
  ///   entry
  void chosen(LogEntry entry, Ballot previous) {
    Ballot origin = entry.origin();
    Invariant.check(
        !origin.isBelow(previous),
        "global primary order: %s chose %s after an entry of %s",
        shard,
        entry,
        previous);

    Appended own =
        Invariant.present(
            byOrigin.getOrDefault(origin, Collections.emptySortedMap()).get(entry.slot()),
            "local primary order: %s chose %s, which its leader never appended",
            shard,
            entry);
    boolean skipsOwn = own.after().equals(origin) && !previous.equals(origin);
    Invariant.check(
        !skipsOwn && own.entry().map(entry::equals).orElse(true),
        "local primary order: %s chose %s after an entry of %s, but its leader has %s",
        shard,
        entry,
        previous,
        own);

    Invariant.check(
        own.after().equals(previous) || own.after().equals(Ballot.ZERO),
        "primary integrity: %s chose %s after an entry of %s, but its leader began after one of %s",
        shard,
        entry,
        previous,
        own.after());
  }
}
