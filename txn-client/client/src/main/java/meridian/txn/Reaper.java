package meridian.txn;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseId;
import meridian.model.LeaseSpace;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.UserSpace;

/// One pass over the rows of leases, which ends those that are no longer kept alive (rule X7). Its
/// search is only a hint, so any number of servers may run it at once. What fails is left to the
/// next pass.
public final class Reaper {
  private static final TxnOptions ENDING = TxnOptions.within(30_000_000).eachWithin(5_000_000);
  private static final TxnOptions SEARCHING =
      TxnOptions.within(5_000_000).reading(TxnOptions.Reads.NEAREST);

  /// Each transaction may hold tens of megabytes of values.
  private static final int ENDS_AT_ONCE = 2;

  private static final int LEASES_PER_END = 100;

  /// A transaction takes on no further lease once it has read or written this much.
  private static final long BYTES_PER_END = 256 * 1024;

  private record Page(int leases, List<LeaseId> expired, KeyRange rest) {}

  private final Session session;
  private final Consumer<Answer<Integer>> done;
  private final ArrayDeque<List<LeaseId>> expired = new ArrayDeque<>();
  private KeyRange unsearched;
  private int leases;
  private int ending;

  private Reaper(Session session, KeyRange keys, Consumer<Answer<Integer>> done) {
    this.session = session;
    this.done = done;
    this.unsearched = keys.intersect(KeyRange.prefix(UserSpace.LEASES.root()));
  }

  /// Passes over the leases whose rows lie in a range, and answers how many it has seen.
  public static void pass(Session session, KeyRange keys, Consumer<Answer<Integer>> done) {
    new Reaper(session, keys, done).search();
  }

  private void search() {
    if (unsearched.isEmpty()) {
      done.accept(new Answer.Ok<>(leases));
      return;
    }
    Steps.<Page>transact(
        session,
        SEARCHING,
        this::readPage,
        page -> {
          unsearched = page.map(Page::rest).orElse(KeyRange.NONE);
          leases += page.map(Page::leases).orElse(0);
          page.map(Page::expired).ifPresent(found -> enqueue(found, LEASES_PER_END));
          proceed();
        });
  }

  private void readPage(Attempt attempt, Consumer<Answer<Page>> then) {
    Scan scan = attempt.scan(unsearched, Limits.PAGE_ROWS_MAX, false);
    attempt.step(
        scan,
        Steps.then(
            then,
            rows -> {
              List<LeaseId> ids =
                  rows.stream().flatMap(row -> lease(row.key(), attempt).stream()).toList();
              attempt.getAll(
                  ids.stream().map(LeaseSpace::keepAlive).toList(),
                  Steps.then(
                      then,
                      keepAlives -> {
                        List<LeaseId> found =
                            IntStream.range(0, ids.size())
                                .filter(i -> keepAlives.get(i).isEmpty())
                                .mapToObj(ids::get)
                                .toList();
                        then.accept(new Answer.Ok<>(new Page(ids.size(), found, scan.left())));
                      }));
            }));
  }

  /// A lease's row has that lease as its lifetime. Other keys under the prefix are left alone.
  private static Optional<LeaseId> lease(Key row, Attempt attempt) {
    return attempt.buffer().lifetime(row) instanceof Lifetime.Leased(LeaseId id)
            && LeaseSpace.state(id).equals(row)
        ? Optional.of(id)
        : Optional.empty();
  }

  private void proceed() {
    if (ending == 0 && expired.isEmpty()) {
      search();
      return;
    }
    while (ending < ENDS_AT_ONCE && !expired.isEmpty()) {
      ending++;
      end(expired.removeFirst());
    }
  }

  private void enqueue(List<LeaseId> all, int perEnd) {
    for (int from = 0; from < all.size(); from += perEnd) {
      expired.addLast(List.copyOf(all.subList(from, Math.min(all.size(), from + perEnd))));
    }
  }

  private void end(List<LeaseId> batch) {
    Steps.<List<LeaseId>>transact(
        session,
        ENDING,
        (attempt, then) -> endSome(attempt, batch, then),
        left -> {
          ending--;
          if (left.isPresent()) {
            enqueue(left.get(), LEASES_PER_END);
          } else if (batch.size() > 1) {
            // A lease with a key on an unavailable shard must not keep the others.
            enqueue(batch, (batch.size() + 9) / 10);
          }
          proceed();
        });
  }

  /// Ends the first leases, and answers with those that are left.
  private static void endSome(
      Attempt attempt, List<LeaseId> batch, Consumer<Answer<List<LeaseId>>> then) {
    LeaseSteps.endIfExpired(
        attempt,
        batch.getFirst(),
        LeaseSteps.KEYS_PER_END,
        Steps.then(
            then,
            hasKeys -> {
              List<LeaseId> left = hasKeys ? batch : batch.subList(1, batch.size());
              long bytes = attempt.buffer().bytesRead() + attempt.buffer().approximateSizeBytes();
              if (hasKeys || left.isEmpty() || bytes > BYTES_PER_END) {
                then.accept(new Answer.Ok<>(left));
              } else {
                endSome(attempt, left, then);
              }
            }));
  }
}
