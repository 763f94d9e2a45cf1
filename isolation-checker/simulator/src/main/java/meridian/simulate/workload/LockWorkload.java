package meridian.simulate.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.model.ErrorReason;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseId;
import meridian.model.LeaseSpace;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.simulate.kernel.SeededRandom;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;
import meridian.txn.Entry;
import meridian.txn.InvalidRequest;
import meridian.txn.LeaseOperations;
import meridian.txn.LockClaim;

/// A workload that grants, renews, revokes and reaps leases, takes locks with them, and writes
/// under current and stale fencing tokens. A former holder must not write, and no key may outlive
/// its lease (rules X6 to X10).
public final class LockWorkload implements Workload {
  public static final String NAME = "locks";

  private static final Key LOCK = Key.utf8("d/lock");
  private static final Key FENCED = Key.utf8("q/fenced");
  private static final int LEASES_MAX = 12;

  private record Fenced(Timestamp token, Timestamp committed) {}

  private final List<LeaseId> leases = new ArrayList<>(List.of(new LeaseId("", 0)));
  private final NavigableMap<Timestamp, LockClaim> holders = new TreeMap<>();
  private final List<Fenced> fenced = new ArrayList<>();
  private Optional<String> complaint = Optional.empty();

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<Script> setup() {
    return List.of(grant(leases.getFirst()));
  }

  @Override
  public Script next(SeededRandom chance) {
    if (leases.size() < LEASES_MAX && chance.percent(8)) {
      leases.add(new LeaseId("", leases.size()));
      return grant(leases.getLast());
    }
    if (!holders.isEmpty() && chance.percent(40)) {
      var holder = chance.pick(holders.descendingMap().entrySet().stream().limit(2).toList());
      return chance.percent(60)
          ? write(holder.getKey())
          : new Operation<Boolean>(
              (attempt, done) -> holder.getValue().release(attempt, holder.getKey(), done));
    }
    LeaseId lease = chance.pick(leases.reversed().stream().limit(3).toList());
    if (chance.percent(5)) {
      return new Operation<Boolean>(
          (attempt, done) -> LeaseOperations.end(attempt, lease, 2, done));
    }
    Key key = Key.utf8((char) ('a' + 5 * chance.between(0, 5)) + "/leased");
    return chance.pick(
        List.of(
            take(lease),
            take(lease),
            reap(chance.pick(leases), 2),
            audit(false),
            new Operation<Set<LeaseId>>(
                (attempt, done) -> LeaseOperations.renew(attempt, List.of(lease), done)),
            new Operation<Boolean>(
                (attempt, done) -> LeaseOperations.put(attempt, key, Value.EMPTY, lease, done))));
  }

  private static Script grant(LeaseId lease) {
    return tx -> {
      LeaseOperations.grant(tx.attempt(), lease, Limits.LEASE_MILLIS_MIN);
      tx.commit();
    };
  }

  private static Script reap(LeaseId lease, int keysMax) {
    return new Operation<LeaseOperations.Rest>(
        (attempt, done) -> LeaseOperations.endIfExpired(attempt, lease, keysMax, done));
  }

  private Script take(LeaseId lease) {
    LockClaim steps = LockClaim.of(LOCK, lease, Timestamp.MAX, 0);
    Timestamp known = holders.isEmpty() ? Timestamp.ZERO : holders.lastKey();
    return new Operation<Optional<Key>>(
        (attempt, done) -> steps.take(attempt, Value.EMPTY, false, done),
        (obstacle, token) -> {
          if (obstacle.isEmpty()) {
            holders.put(token, steps);
            require(token.isAfter(known), "token " + token + " follows " + known);
          }
        });
  }

  private Script write(Timestamp token) {
    return new Operation<Boolean>(
        (attempt, done) ->
            LockClaim.isHeld(
                attempt,
                LOCK,
                token,
                answer -> {
                  if (answer.equals(new CallbackResult.Ok<>(true))) {
                    attempt.put(FENCED, Value.number(token.packed()));
                  }
                  done.accept(answer);
                }),
        (isHeld, ts) -> {
          if (isHeld) {
            fenced.add(new Fenced(token, ts));
          }
        });
  }

  /// Checks that no key outlives its lease's state row. The last audit requires all leases to be
  /// gone.
  private Script audit(boolean isLast) {
    SortedSet<Key> wrong = new TreeSet<>();
    return new Operation<List<Entry>>(
        (attempt, done) ->
            attempt.rows(
                attempt.scan(KeyRange.ALL, 0, false),
                answer -> {
                  wrong.clear();
                  if (answer instanceof CallbackResult.Ok<List<Entry>>(List<Entry> rows)) {
                    rows.stream()
                        .map(Entry::key)
                        .filter(key -> isLast ? !key.equals(FENCED) : isOrphan(key, attempt))
                        .forEach(wrong::add);
                  }
                  done.accept(answer);
                }),
        (rows, ts) -> require(wrong.isEmpty(), wrong + " outlive their leases at " + ts));
  }

  private static boolean isOrphan(Key key, Attempt attempt) {
    return attempt.buffer().lifetime(key) instanceof Lifetime.Leased(LeaseId lease)
        && attempt.buffer().get(LeaseSpace.state(lease)).isEmpty();
  }

  @Override
  public List<Script> finish() {
    return Stream.concat(
            leases.stream().map(lease -> reap(lease, LeaseOperations.KEYS_PER_END)),
            Stream.of(audit(true)))
        .toList();
  }

  private void require(boolean holds, String otherwise) {
    if (!holds && complaint.isEmpty()) {
      complaint = Optional.of(otherwise);
    }
  }

  @Override
  public Optional<String> violation() {
    for (Fenced write : fenced) {
      Timestamp holder = holders.floorKey(write.committed());
      require(write.token().equals(holder), write + " commits under the holder " + holder);
    }
    return complaint;
  }

  /// Runs one of the client library's callback-based operations as a workload transaction.
  private static final class Operation<T> implements Script {
    private final BiConsumer<Attempt, Consumer<CallbackResult<T>>> steps;
    private final BiConsumer<T, Timestamp> whenCommitted;
    private Optional<T> result = Optional.empty();

    Operation(BiConsumer<Attempt, Consumer<CallbackResult<T>>> steps) {
      this(steps, (any, ts) -> {});
    }

    Operation(
        BiConsumer<Attempt, Consumer<CallbackResult<T>>> steps,
        BiConsumer<T, Timestamp> whenCommitted) {
      this.steps = steps;
      this.whenCommitted = whenCommitted;
    }

    @Override
    public void run(RecordingTransaction tx) {
      steps.accept(
          tx.attempt(),
          answer -> {
            switch (answer) {
              case CallbackResult.Ok<T>(T value) -> {
                result = Optional.of(value);
                tx.commit();
              }
              case CallbackResult.Failed<T>(InvalidRequest ended)
                  when ended.reason() == ErrorReason.NOT_FOUND -> {
                result = Optional.empty();
                tx.commit();
              }
              case CallbackResult.Failed<T>(RuntimeException why) -> tx.attempt().fail(why);
            }
          });
    }

    @Override
    public void committedAt(Timestamp ts) {
      result.ifPresent(value -> whenCommitted.accept(value, ts));
    }

    @Override
    public Isolation weakest() {
      return Isolation.SERIALIZABLE;
    }
  }
}
