package meridian.sql.h2;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.client.Known;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.txn.Entry;
import org.h2.api.ErrorCode;
import org.h2.message.DbException;

/// A run that reads many keys together.
///
/// H2 asks an index for one key after the other, as a join does, and each would cost a round trip.
/// So a run does not wait. It goes on as if there were nothing but what the transaction itself has
/// written, which is a guess; at its end all that was guessed is read together. If every guess was
/// right, so is the run's result. Otherwise the statement runs again, and finds these keys known.
/// So its round trips grow with the depth of its joins, and not with its rows.
public final class GuessingRun implements Run {
  /// After so many runs nothing is guessed any more: a random number in a condition may never
  /// settle.
  private static final int GUESSING_RUNS = 8;

  /// The first run guesses less, lest a LIMIT over a join read the world.
  private static final int FIRST_GUESSES_MAX = 1_000;

  private static final int GUESSES_MAX = 20_000;

  /// The client limits the bytes that a transaction reads, but a small row takes far more memory
  /// than it has bytes. This allows a kilobyte of heap for each.
  private static final long ROWS_MAX = Runtime.getRuntime().maxMemory() / 1_024;

  private final ReadTransaction tx;

  /// The same, where it may write.
  private final Optional<Transaction> writer;

  private final Cost cost;
  private final boolean mayGuess;
  private final int guessesMax;
  private final Set<Object> asked = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Set<Wanted> guesses = new LinkedHashSet<>();

  /// The stamps of the tables that the statement uses, as they have to be.
  private final Map<Key, Long> stamps = new LinkedHashMap<>();

  private final FreeKeys free = new FreeKeys();
  private final boolean isBulkLoad;

  /// How often something was guessed, the same again included.
  private long timesGuessed;

  private long rowsFetched;
  private boolean isGivenUp;
  private boolean isChecking;

  /// @param number of the run, from 1
  /// @param isBulkLoad see [Engine#setBulkLoad]
  GuessingRun(
      ReadTransaction tx, Optional<Transaction> writer, int number, boolean isBulkLoad, Cost cost) {
    this.isBulkLoad = isBulkLoad;
    this.tx = tx;
    this.writer = writer;
    this.cost = cost;
    this.mayGuess = number <= GUESSING_RUNS;
    this.guessesMax = number == 1 ? FIRST_GUESSES_MAX : GUESSES_MAX;
    cost.ran();
  }

  // --- for its statement ---

  /// Reads what was guessed.
  ///
  /// @return whether all of it is as guessed, so that the run's result stands
  public boolean confirm() {
    List<FreeKeys.Span> spans = free.spans(isBulkLoad);
    var wanted = new ArrayList<>(guesses);
    spans.forEach(span -> wanted.add(span.wanted()));
    if (!wanted.isEmpty() || stamps.keySet().stream().anyMatch(key -> !isKnown(key))) {
      fetch(wanted);
    }
    // Where a range of several keys holds a row, each key has to be read by itself.
    List<FreeKeys.Span> taken = spans.stream().filter(span -> !wasEmpty(span.wanted())).toList();
    List<Wanted> doubtful =
        taken.stream().flatMap(span -> span.keys().stream()).map(Wanted::key).toList();
    if (doubtful.size() > taken.size()) {
      fetch(doubtful);
    }
    return !isGivenUp
        && Stream.concat(guesses.stream(), doubtful.stream()).allMatch(this::wasEmpty);
  }

  private boolean wasEmpty(Wanted wanted) {
    return tx.wasEmpty(wanted.range());
  }

  /// Whether somebody has changed the definition of a table that the statement uses. To be asked
  /// once the run is confirmed.
  public boolean isOutdated() {
    return stamps.entrySet().stream()
        .anyMatch(
            stamp ->
                !known(stamp.getKey())
                    .map(entry -> entry.value())
                    .equals(Optional.of(Value.number(stamp.getValue()))));
  }

  // --- for tables and indexes ---

  /// Notes that the statement relies on the definition of a table. That is one more guess.
  @Override
  public void use(Key stampKey, long stamp) {
    stamps.put(stampKey, stamp);
  }

  @Override
  public boolean isFirst(Object reader) {
    return !isChecking && asked.add(reader);
  }

  @Override
  public boolean isTaken(KvIndex index, Key key) {
    if (!isKnown(key)) {
      if (mayGuess) {
        free.add(index, key);
        timesGuessed++;
        return !tx.own(Wanted.key(key).range(), false).isEmpty();
      }
      fetch(List.of(Wanted.key(key)));
    }
    return known(key).isPresent();
  }

  @Override
  public Known rows(Wanted wanted, boolean waits) {
    Known known = tx.known(wanted);
    if (!known.rows().isEmpty() || known.isWhole()) {
      return known;
    }
    if (waits || !mayGuess) {
      fetch(List.of(wanted));
      Known fetched = tx.known(wanted);
      rowsFetched += fetched.rows().size();
      if (rowsFetched > ROWS_MAX) {
        throw DbException.fromUser(
            "54000",
            "the statement reads more than the %d rows that a transaction can hold in this heap: split it, or increase the heap (-Xmx)"
                .formatted(ROWS_MAX));
      }
      return fetched;
    }
    guess(wanted, isChecking ? Limits.TXN_KEYS_MAX : guessesMax);
    return new Known(tx.own(wanted.range(), wanted.reverse()), true);
  }

  @Override
  public Known own(Wanted wanted) {
    return new Known(tx.own(wanted.range(), wanted.reverse()), true);
  }

  @Override
  public List<Entry> getAll(List<Key> keys, boolean waits) {
    List<Wanted> missing = keys.stream().filter(key -> !isKnown(key)).map(Wanted::key).toList();
    if (!missing.isEmpty() && (waits || !mayGuess)) {
      fetch(missing);
    } else {
      missing.forEach(one -> guess(one, isChecking ? Limits.TXN_KEYS_MAX : guessesMax));
    }
    return keys.stream().flatMap(key -> knownOrOwn(key).stream()).toList();
  }

  /// A row that this run has inserted is not known until its key is confirmed to have been free.
  private List<Entry> knownOrOwn(Key key) {
    Wanted wanted = Wanted.key(key);
    Known known = tx.known(wanted);
    return (known.isWhole() ? known : own(wanted)).rows();
  }

  @Override
  public void put(Key key, Value value) {
    writer().put(key, value);
  }

  @Override
  public void delete(Key key) {
    writer().delete(key);
  }

  /// Checks a constraint. One that fails over something guessed must not keep others from saying
  /// what they want to read; but the run is over then, even if it had guessed right.
  @Override
  public void check(Runnable constraint) {
    long guessed = timesGuessed;
    isChecking = true;
    try {
      constraint.run();
    } catch (DbException failed) {
      if (timesGuessed == guessed || failed.getErrorCode() == ErrorCode.STATEMENT_WAS_CANCELED) {
        throw failed;
      }
      isGivenUp = true;
    } finally {
      isChecking = false;
    }
  }

  private Transaction writer() {
    return writer.orElseThrow(() -> DbException.get(ErrorCode.DATABASE_IS_READ_ONLY));
  }

  private boolean isKnown(Key key) {
    return tx.known(Wanted.key(key)).isWhole();
  }

  private Optional<Entry> known(Key key) {
    return tx.known(Wanted.key(key)).rows().stream().findFirst();
  }

  private void guess(Wanted wanted, int most) {
    guesses.add(wanted);
    timesGuessed++;
    if (guesses.size() >= most) {
      isGivenUp = true;
      throw DbException.get(ErrorCode.STATEMENT_WAS_CANCELED);
    }
  }

  /// Reads ranges, and with them the stamps that are not known yet.
  private void fetch(List<Wanted> wanted) {
    List<Wanted> all = new ArrayList<>(wanted);
    stamps.keySet().stream().filter(key -> !isKnown(key)).map(Wanted::key).forEach(all::add);
    cost.asked(all.size());
    tx.readAhead(all);
  }
}
