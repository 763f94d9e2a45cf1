package meridian.simulate.explore;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import meridian.entry.Ballot;
import meridian.entry.LogEntry;
import meridian.model.Outcome;

/// The irrevocable facts observed so far: outcomes reported to clients, and chosen log entries.
/// Immutable and interned.
final class ObservedResults {
  /// @param outcomes the outcome reported to each transaction's client
  /// @param proofs for each transaction and shard, the highest ballot among the votes that the
  ///   coordinator had received when it answered its client. For the shard whose vote triggered the
  ///   answer, it is the ballot of that vote
  /// @param chosen for each shard, the longest log that a replica has applied
  private record Content(
      List<Optional<Outcome>> outcomes, List<List<Ballot>> proofs, List<List<LogEntry>> chosen) {}

  /// Interns and numbers instances.
  static final class Interner {
    private final ConcurrentHashMap<Content, ObservedResults> known = new ConcurrentHashMap<>();
    private final NumberedPool<ObservedResults> numbered = new NumberedPool<>();

    ObservedResults nothing(int txns, int shards) {
      return of(
          new Content(
              Collections.nCopies(txns, Optional.empty()),
              Collections.nCopies(txns, Collections.nCopies(shards, Ballot.ZERO)),
              Collections.nCopies(shards, List.of())));
    }

    ObservedResults numbered(int number) {
      return numbered.get(number);
    }

    private ObservedResults of(Content content) {
      return known.computeIfAbsent(
          content, all -> numbered.add(number -> new ObservedResults(this, all, number)));
    }
  }

  /// The result of checking one server's replicas against these observations.
  ///
  /// @param complaint the violation, if any
  /// @param backed the outcomes that the replicas support, with one bit per transaction and shard
  record Judgement(Optional<String> complaint, long backed) {}

  private record Proof(int txn, int shard, Ballot ballot) {}

  private final Interner all;
  private final Content content;
  private final int number;
  private final Fingerprint fingerprint;

  /// Caches the successor after a server applies entries or a coordinator counts a vote.
  private final ConcurrentHashMap<Object, ObservedResults> next = new ConcurrentHashMap<>(4);

  private final ConcurrentHashMap<ServerReplicaViews, Judgement> judgements =
      new ConcurrentHashMap<>(4);
  private volatile Optional<Optional<String>> complaint = Optional.empty();

  private ObservedResults(Interner all, Content content, int number) {
    this.all = all;
    this.content = content;
    this.number = number;
    this.fingerprint = Fingerprint.of(content);
  }

  int number() {
    return number;
  }

  Fingerprint fingerprint() {
    return fingerprint;
  }

  Optional<Outcome> outcome(int txn) {
    return content.outcomes.get(txn);
  }

  Ballot proof(int txn, int shard) {
    return content.proofs.get(txn).get(shard);
  }

  List<LogEntry> chosen(int shard) {
    return content.chosen.get(shard);
  }

  ObservedResults withOutcome(int txn, Outcome outcome) {
    return all.of(
        new Content(
            replaced(content.outcomes, txn, Optional.of(outcome)), content.proofs, content.chosen));
  }

  ObservedResults withProof(int txn, int shard, Ballot ballot) {
    return proof(txn, shard).equals(ballot)
        ? this
        : remembered(
            new Proof(txn, shard, ballot),
            () -> {
              List<Ballot> mine = replaced(content.proofs.get(txn), shard, ballot);
              return all.of(
                  new Content(
                      content.outcomes, replaced(content.proofs, txn, mine), content.chosen));
            });
  }

  ObservedResults withChosen(int shard, List<LogEntry> longer) {
    return all.of(
        new Content(
            content.outcomes,
            content.proofs,
            replaced(content.chosen, shard, List.copyOf(longer))));
  }

  /// Returns the cached successor for a cause, computing it on first use.
  ObservedResults remembered(Object cause, Supplier<ObservedResults> otherwise) {
    ObservedResults known = next.get(cause);
    if (known == null) {
      known = otherwise.get();
      next.put(cause, known);
    }
    return known;
  }

  Judgement judged(ServerReplicaViews holdings, Supplier<Judgement> otherwise) {
    Judgement known = judgements.get(holdings);
    if (known == null) {
      known = otherwise.get();
      judgements.put(holdings, known);
    }
    return known;
  }

  /// Returns the cached result of the checks that depend only on these observations.
  Optional<String> judged(Supplier<Optional<String>> otherwise) {
    if (complaint.isEmpty()) {
      complaint = Optional.of(otherwise.get());
    }
    return complaint.get();
  }

  private static <T> List<T> replaced(List<T> list, int at, T item) {
    List<T> copy = new ArrayList<>(list);
    copy.set(at, item);
    return List.copyOf(copy);
  }
}
