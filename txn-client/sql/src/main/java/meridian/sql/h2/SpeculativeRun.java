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
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Value;
import meridian.txn.Entry;
import org.h2.api.ErrorCode;
import org.h2.message.DbException;

/// A statement run that reads speculatively, so that it can fetch many keys in one request.
///
/// H2 looks up index keys one at a time, as in a join, and each would cost a round trip. Instead of
/// waiting, the run *guesses* that an unread range holds only the transaction's own writes. At its
/// end, it reads all guessed ranges together. If every guess was right, so is the result. Otherwise
/// the statement runs again with those keys cached. Round trips thus grow with the depth of joins,
/// not with the number of rows.
public final class SpeculativeRun implements StatementRun {
  /// The maximum number of runs that speculate. A condition with a random number might otherwise
  /// never converge.
  private static final int GUESSING_RUNS = 8;

  /// The maximum number of speculative reads in the first run. It is lower than in later runs, so
  /// that a join with a LIMIT does not read far more than it needs.
  private static final int FIRST_GUESSES_MAX = 1_000;

  private static final int GUESSES_MAX = 20_000;

  /// The maximum number of rows that a run fetches, allowing a kilobyte of heap for each. The
  /// client's limit on bytes read is not enough, because a small row takes far more memory than its
  /// encoded size.
  private static final long ROWS_MAX = Runtime.getRuntime().maxMemory() / 1_024;

  private final ReadTransaction tx;

  /// The same transaction as `tx`, if writes are allowed.
  private final Optional<Transaction> writer;

  private final StatementStats cost;
  private final RunFootprint footprint;
  private final SearchBounds bounds;
  private final boolean mayGuess;
  private final int guessesMax;
  private final Set<Object> asked = Collections.newSetFromMap(new IdentityHashMap<>(2));
  private final Set<Wanted> guesses = new LinkedHashSet<>();

  /// The expected stamps (definition versions) of the tables that the statement uses.
  private final Map<Key, Long> stamps = new LinkedHashMap<>();

  private final AssumedAbsentKeys free = new AssumedAbsentKeys();
  private final boolean isBulkLoad;

  /// The number of speculative reads, including repeats.
  private long timesGuessed;

  private long timesConfirmed;
  private long rowsFetched;
  private boolean mustRerun;
  private boolean isOutdated;
  private boolean isChecking;

  /// @param number the number of this run of the statement, starting at 1
  /// @param isBulkLoad see [Engine#setBulkLoad]
  SpeculativeRun(
      ReadTransaction tx,
      Optional<Transaction> writer,
      int number,
      boolean isBulkLoad,
      StatementStats cost,
      RunFootprint footprint,
      SearchBounds bounds) {
    this.bounds = bounds;
    this.footprint = footprint;
    this.isBulkLoad = isBulkLoad;
    this.tx = tx;
    this.writer = writer;
    this.cost = cost;
    this.mayGuess = number <= GUESSING_RUNS;
    this.guessesMax = number == 1 ? FIRST_GUESSES_MAX : GUESSES_MAX;
    cost.countRun();
  }

  // --- for the statement runner ---

  /// Reads the ranges and keys that were assumed to be empty.
  ///
  /// @return whether all assumptions held, so that the run's result is valid
  public boolean confirm() {
    List<AssumedAbsentKeys.Span> spans = free.spans(isBulkLoad);
    var wanted = new ArrayList<>(guesses);
    spans.forEach(span -> wanted.add(span.wanted()));
    if (!wanted.isEmpty() || !compareStamps()) {
      fetch(wanted);
      compareStamps();
    }
    bounds.conceal(footprint);
    if (spans.isEmpty()) {
      return !mustRerun && !Loops.any(wanted, guess -> !wasEmpty(guess));
    }
    // If a range that covers several keys is not empty, each of those keys has to be read
    // separately.
    List<AssumedAbsentKeys.Span> taken =
        spans.stream().filter(span -> !wasEmpty(span.wanted())).toList();
    List<Wanted> doubtful =
        taken.stream().flatMap(span -> span.keys().stream()).map(Wanted::key).toList();
    if (doubtful.size() > taken.size()) {
      fetch(doubtful);
    }
    spans.stream()
        .filter(span -> span.keys().size() > 1 && wasEmpty(span.wanted()))
        .forEach(span -> footprint.checkedRanges.add(span.wanted().range()));
    return !mustRerun
        && Stream.concat(guesses.stream(), doubtful.stream()).allMatch(this::wasEmpty);
  }

  private boolean wasEmpty(Wanted wanted) {
    return tx.wasEmpty(wanted.range());
  }

  /// Returns whether the definition of a table that the statement uses has changed. Call it after
  /// [#confirm].
  public boolean isOutdated() {
    return isOutdated;
  }

  /// Compares the expected stamps with the stored ones, and returns whether all have been read.
  private boolean compareStamps() {
    isOutdated = false;
    for (Map.Entry<Key, Long> stamp : stamps.entrySet()) {
      Known stored = tx.known(Wanted.key(stamp.getKey()));
      isOutdated |=
          stored.rows().isEmpty()
              || !stored.rows().getFirst().value().equals(Value.number(stamp.getValue()));
      if (!stored.isWhole()) {
        return false;
      }
    }
    return true;
  }

  // --- for tables and indexes ---

  /// Records that the statement relies on a table's definition. The definition's stored version is
  /// read with the next request.
  @Override
  public void use(Key stampKey, long stamp) {
    stamps.put(stampKey, stamp);
  }

  @Override
  public void useValuesOf(long tablespace) {
    bounds.addSource(tablespace);
  }

  @Override
  public boolean isFirst(Object reader) {
    return !isChecking && asked.add(reader);
  }

  @Override
  public boolean isTaken(KvIndex index, Key key) {
    footprint.uniqueKeys.add(key);
    if (!isKnown(key)) {
      if (mayGuess) {
        free.add(index, key);
        timesGuessed++;
        return !tx.own(Wanted.key(key).range(), false).isEmpty();
      }
      fetch(List.of(Wanted.key(key)));
    }
    return !tx.known(Wanted.key(key)).rows().isEmpty();
  }

  @Override
  public Known rows(Wanted wanted, boolean waits) {
    footprint.read(wanted.range());
    bounds.addSearch(wanted.range());
    Known known = tx.known(wanted);
    if (!known.rows().isEmpty() || known.isWhole()) {
      return known;
    }
    if (waits || !mayGuess) {
      fetch(List.of(wanted));
      Known fetched = tx.known(wanted);
      rowsFetched += fetched.rows().size();
      cost.countRows(fetched.rows().size());
      if (rowsFetched > ROWS_MAX) {
        throw DbException.fromUser(
            "54000",
            "the statement reads more than the %d rows that a transaction can hold in this heap: split it, or increase the heap (-Xmx)"
                .formatted(ROWS_MAX));
      }
      return fetched;
    }
    guess(wanted);
    return own(wanted);
  }

  @Override
  public Known own(Wanted wanted) {
    return new Known(tx.own(wanted.range(), wanted.reverse()), true);
  }

  @Override
  public List<Entry> getAll(List<Key> keys, boolean waits) {
    keys.forEach(key -> footprint.read(KeyRange.point(key)));
    List<Wanted> missing = keys.stream().filter(key -> !isKnown(key)).map(Wanted::key).toList();
    if (!missing.isEmpty() && (waits || !mayGuess)) {
      fetch(missing);
    } else {
      missing.forEach(this::guess);
    }
    return keys.stream().flatMap(key -> knownOrOwn(key).stream()).toList();
  }

  /// Returns a key's cached entry, or else the transaction's own write. A row that this run
  /// inserted is not cached until its key is confirmed to have been absent.
  private List<Entry> knownOrOwn(Key key) {
    Wanted wanted = Wanted.key(key);
    Known known = tx.known(wanted);
    return (known.isWhole() ? known : own(wanted)).rows();
  }

  @Override
  public void put(Key key, Value value) {
    writer().put(key, value);
    footprint.written.add(key);
  }

  @Override
  public void delete(Key key) {
    writer().delete(key);
    footprint.written.add(key);
  }

  /// Checks a constraint. If the check fails after a speculative read, the error is suppressed, so
  /// that the run continues and collects the keys that later checks need. The statement must then
  /// run again even if all guesses were right, because the violation may be real.
  @Override
  public void check(Runnable constraint) {
    long guessed = timesGuessed;
    isChecking = true;
    footprint.checkDepth++;
    try {
      constraint.run();
    } catch (DbException failed) {
      if (timesGuessed == guessed || failed.getErrorCode() == ErrorCode.STATEMENT_WAS_CANCELED) {
        throw failed;
      }
      mustRerun = true;
    } finally {
      isChecking = false;
      footprint.checkDepth--;
    }
  }

  /// Ends this run if one of its guesses so far was wrong.
  void requireConfirmed() {
    if (timesGuessed > timesConfirmed && !confirm()) {
      mustRerun = true;
      throw DbException.get(ErrorCode.STATEMENT_WAS_CANCELED);
    }
    timesConfirmed = timesGuessed;
  }

  Optional<Transaction> optionalWriter() {
    return writer;
  }

  Transaction writer() {
    return writer.orElseThrow(() -> DbException.get(ErrorCode.DATABASE_IS_READ_ONLY));
  }

  private boolean isKnown(Key key) {
    return tx.known(Wanted.key(key)).isWhole();
  }

  private void guess(Wanted wanted) {
    guesses.add(wanted);
    timesGuessed++;
    if (guesses.size() >= (isChecking ? Limits.TXN_KEYS_MAX : guessesMax)) {
      mustRerun = true;
      throw DbException.get(ErrorCode.STATEMENT_WAS_CANCELED);
    }
  }

  /// Reads ranges, together with the table definition versions that have not been read yet.
  private void fetch(List<Wanted> wanted) {
    List<Wanted> all = new ArrayList<>(wanted);
    for (Key stamp : stamps.keySet()) {
      if (!isKnown(stamp)) {
        all.add(Wanted.key(stamp));
      }
    }
    cost.countRequest(all.size());
    bounds.read(tx, all);
  }
}
