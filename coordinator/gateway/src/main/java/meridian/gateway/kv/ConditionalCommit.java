package meridian.gateway.kv;

import dev.meridian.v1.CommitRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.client.Batch;
import meridian.client.PermanentException;
import meridian.client.Transaction;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.Value;
import meridian.program.Step;
import meridian.txn.Entry;

/// Writes with their preconditions: the calls Put, Delete, DeleteRange and Commit.
record ConditionalCommit(
    List<LockFence> locks,
    List<SeenToken> unchanged,
    List<Requirement> required,
    List<Mutation> mutations) {
  record Requirement(Key key, Predicate<Optional<Entry>> test, String violation) {}

  static ConditionalCommit of(Mutation mutation) {
    return new ConditionalCommit(List.of(), List.of(), List.of(), List.of(mutation));
  }

  static ConditionalCommit of(CommitRequest request) {
    return new ConditionalCommit(
        LockFence.of(request.getLocksList()),
        request.getUnchangedList().stream().distinct().map(SeenToken::parse).toList(),
        request.getConditionsList().stream().map(ConditionalCommit::requirement).toList(),
        writesOf(request));
  }

  private static List<Mutation> writesOf(CommitRequest request) {
    List<Mutation.OfKey> unordered = new ArrayList<>();
    request.getPutList().forEach(put -> unordered.add(Mutation.put(put)));
    request.getDeleteList().forEach(delete -> unordered.add(Mutation.delete(delete)));
    request.getAddList().forEach(add -> unordered.add(Mutation.add(add)));
    if (unordered.isEmpty()) {
      return request.getWritesList().stream().map(Mutation::of).toList();
    }
    if (request.getWritesCount() > 0) {
      throw CallFailure.invalid(
          "a commit has writes and also put, delete or add: move all into writes");
    }
    Set<Key> written = new HashSet<>();
    for (Mutation.OfKey mutation : unordered) {
      if (!written.add(mutation.key())) {
        throw CallFailure.invalid(
            "a commit can write a key only once, but has two writes of " + mutation.key());
      }
    }
    return List.copyOf(unordered);
  }

  private static Requirement requirement(CommitRequest.Condition condition) {
    Key key = MessageFields.key(condition);
    return switch (condition.getExpectedCase()) {
      case VALUE, BINARY_VALUE -> {
        Optional<Value> value = Optional.of(MessageFields.value(condition));
        yield new Requirement(
            key,
            found -> found.map(Entry::value).equals(value),
            "does not have the expected value");
      }
      case VERSION -> {
        Version version = Version.parse("version", condition.getVersion());
        yield new Requirement(
            key,
            found -> found.filter(version::matches).isPresent(),
            "does not have the expected version");
      }
      case ABSENT ->
          condition.getAbsent()
              ? new Requirement(key, Optional::isEmpty, "exists")
              : new Requirement(key, Optional::isPresent, "does not exist");
      case EXPECTED_NOT_SET ->
          throw CallFailure.invalid(
              "a condition is empty: give value, binaryValue, version or absent");
    };
  }

  private boolean isPlain() {
    return locks.isEmpty()
        && unchanged.isEmpty()
        && required.isEmpty()
        && mutations.stream().allMatch(Mutation::isPlain);
  }

  private Stream<Key> counters() {
    return mutations.stream()
        .flatMap(
            write -> write instanceof Mutation.Add add ? Stream.of(add.key()) : Stream.empty());
  }

  /// The same writes as steps of a program, if there are no preconditions, and additions that could
  /// conflict in a transaction.
  Optional<List<Step>> asProgram() {
    return isPlain() && counters().findAny().isPresent()
        ? Optional.of(mutations.stream().flatMap(Mutation::steps).toList())
        : Optional.empty();
  }

  /// The same writes as a batch, which never conflicts, if there are no preconditions.
  Optional<Batch> unconditional() {
    if (!isPlain()) {
      return Optional.empty();
    }
    var batch = new Batch();
    mutations.forEach(mutation -> mutation.addTo(batch));
    return Optional.of(batch);
  }

  /// Checks the preconditions and applies the writes. A stale replica cannot cause a false
  /// condition failure, because the client validates the reads of a transaction body that throws
  /// (rule S3).
  ///
  /// @param readsCounters whether additions read their keys. That can cause conflicts, but it finds
  ///   a value that is not a number before the commit does
  void applyTo(Transaction tx, boolean readsCounters) {
    Stream<Key> keys =
        Stream.concat(
            required.stream().map(Requirement::key),
            Stream.concat(
                locks.stream().map(LockFence::key), counters().filter(_ -> readsCounters)));
    readAhead(
        tx,
        Stream.concat(
                unchanged.stream().flatMap(seen -> seen.prefetch().stream()), keys.map(Wanted::key))
            .toList());
    locks.forEach(lock -> lock.check(tx));
    for (SeenToken seen : unchanged) {
      if (!seen.holds(tx)) {
        throw CallFailure.conflict(seen.range() + " has changed since it was read: read again");
      }
    }
    for (Requirement requirement : required) {
      if (!requirement.test.test(tx.getEntry(requirement.key))) {
        throw new CallFailure(
            FailureReason.CONDITION_FAILED,
            "the key " + requirement.key + " " + requirement.violation);
      }
    }
    Map<Key, Long> additions =
        counters().collect(Collectors.groupingBy(key -> key, Collectors.counting()));
    for (Mutation mutation : mutations) {
      if (mutation instanceof Mutation.Add(Key key, long delta)
          && !readsCounters
          && additions.getOrDefault(key, 0L) == 1
          && !tx.known(Wanted.key(key)).isWhole()) {
        tx.increment(key, delta);
      } else {
        mutation.applyTo(tx);
      }
    }
  }

  private static void readAhead(Transaction tx, List<Wanted> wanted) {
    try {
      tx.readAhead(wanted);
    } catch (PermanentException refused) {
      // Each range may still fit into an operation of its own.
      if (!refused.isTransactionTooLarge() || !tx.growth().isPossible()) {
        throw refused;
      }
    }
  }

  /// Whether a shard has refused the commit because of one of its counters.
  boolean isRefusedAddition(PermanentException refused) {
    return refused.key().filter(key -> counters().anyMatch(key::equals)).isPresent();
  }
}
