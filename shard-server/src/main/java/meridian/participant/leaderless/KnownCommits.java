package meridian.participant.leaderless;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.entry.Command;
import meridian.entry.LeaderlessVote;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.participant.vote.LeaderlessClaimMatcher;
import meridian.participant.vote.LeaderlessVotes;
import meridian.participant.vote.UnloggedVoteValidator;
import meridian.state.ReadTimestampFloors;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.storage.Version;
import meridian.validation.LogTail;
import meridian.validation.UnloggedReadCodec;

/// The leaderless commits that a replica knows ahead of its own log, or of other replicas' logs
/// (rules O18, O20). Forgetting one is safe: requests for its keys then need the leader.
final class KnownCommits {
  private static final int PREDECESSORS_MAX = 64;
  private static final int APPLIED_KEYS_MAX = 1_024;

  private final ShardState shardState;
  private final LeaderlessVotes votes;

  /// The transactions of the held votes that are committed, but not applied here.
  private final Set<TxnId> unapplied = new TreeSet<>();

  /// The last applied writer of recently written keys. Proposals name it for the sake of voters
  /// that still hold its vote, as they do if the leader dies before its entry reaches them all.
  private final SequencedMap<Key, LeaderlessVote.Subject> lastWriters = new LinkedHashMap<>();

  KnownCommits(ShardState shardState, LeaderlessVotes votes) {
    this.shardState = shardState;
    this.votes = votes;
  }

  /// Notes a commit and its ancestors, whose own notices may be lost or forgotten.
  void add(LeaderlessVote.Subject commit) {
    LeaderlessVote.withAncestors(
            List.of(commit),
            one -> votes.held(one).filter(_ -> !contains(one.txn()) && !isApplied(one)))
        .forEach(vote -> unapplied.add(vote.txn()));
  }

  void remove(TxnId txn) {
    unapplied.remove(txn);
  }

  boolean contains(TxnId txn) {
    return unapplied.contains(txn);
  }

  boolean isEmpty() {
    return unapplied.isEmpty() && lastWriters.isEmpty();
  }

  /// Returns whether the state includes a commit. After a state transfer its vote may still be
  /// held.
  boolean isApplied(LeaderlessVote.Subject commit) {
    return new UnloggedVoteValidator(
            shardState, LogTail.withoutLocks(shardState), new ReadTimestampFloors())
        .hasLogged(commit);
  }

  /// Notes an applied command, before the votes that it makes obsolete are dropped.
  void applied(Command command) {
    if (command instanceof Command.OnePhase commit) {
      votes
          .of(commit.txn())
          .filter(
              vote ->
                  vote.isSelfContained()
                      && vote.part().hash() == commit.part().hash()
                      && vote.part().ts().equals(commit.ts()))
          .ifPresent(this::rememberWriter);
    } else if (command instanceof Command.ClosedTimestamp closed) {
      lastWriters.values().removeIf(writer -> !writer.ts().isAfter(closed.limit()));
    } else if (command instanceof Command.EndLeaderless) {
      lastWriters.clear();
    }
  }

  private void rememberWriter(LeaderlessVote vote) {
    for (Write write : vote.part().writes()) {
      lastWriters.putLast(write.key(), vote.subject());
      if (lastWriters.size() > APPLIED_KEYS_MAX) {
        lastWriters.pollFirstEntry();
      }
    }
  }

  /// Returns the commits that a proposal should name: the last of each chain on its keys.
  List<LeaderlessVote.Subject> predecessorsOf(TxnPart part) {
    List<LeaderlessVote> earlier = conflicting(part).toList();
    Set<LeaderlessVote.Subject> named =
        new LinkedHashSet<>(Loops.map(earlier, LeaderlessVote::subject));
    part.keys()
        .filter(KeyRange::isPoint)
        .flatMap(key -> Stream.ofNullable(lastWriters.get(key.start())))
        .forEach(named::add);
    earlier.forEach(vote -> vote.proposal().predecessors().forEach(named::remove));
    return named.stream().limit(PREDECESSORS_MAX).toList();
  }

  /// Returns the version that the newest unapplied commit of a key has written. Its slot is the one
  /// that a read reports.
  Optional<Version> newest(Key key) {
    return conflicting(LeaderlessClaimMatcher.locksOf(0, List.of(KeyRange.point(key)), List.of()))
        .map(LeaderlessVote::part)
        .max(Comparator.comparing(TxnPart::ts))
        .map(part -> versionOf(key, part));
  }

  /// Like [#newest], for a commit that is applied here but perhaps not at other voters. They do not
  /// know its slot, and could not validate a read that reports it.
  Optional<Version> recentlyApplied(Key key) {
    LeaderlessVote.Subject writer = lastWriters.get(key);
    if (writer == null) {
      return Optional.empty();
    }
    try {
      return shardState
          .latest(key)
          .filter(version -> version.ts().equals(writer.ts()))
          .map(
              version ->
                  new Version(
                      version.ts(),
                      UnloggedReadCodec.slotFor(version.ts()),
                      version.value(),
                      version.lifetime()));
    } catch (CorruptRecord damaged) {
      return Optional.empty(); // The ordinary read reports the damage.
    }
  }

  private static Version versionOf(Key key, TxnPart part) {
    Write write =
        part.writes().stream().filter(one -> one.key().equals(key)).findFirst().orElseThrow();
    return ShardState.written(
        write, Optional.empty(), part.ts(), UnloggedReadCodec.slotFor(part.ts()));
  }

  private Stream<LeaderlessVote> conflicting(TxnPart part) {
    return votes.conflicts(part).stream()
        .filter(unapplied::contains)
        .flatMap(txn -> votes.of(txn).stream());
  }
}
