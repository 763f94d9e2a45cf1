package meridian.client;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.history.Op;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.txn.Answer;
import meridian.txn.Attempt;
import meridian.txn.Entry;
import meridian.txn.InvalidRequest;
import meridian.txn.Scan;

/// What a transaction can read, and all that the code of [Database#read] can do.
///
/// For one thread at a time. Every method may throw [PermanentException] for what can never work
/// and [RetriableException] where there is no time left; code lets both through.
public abstract sealed class ReadTransaction permits Transaction {
  private static final String HEX = "0x";

  private final Driver driver;
  private final Attempt attempt;
  private final Optional<Recording.Journal> journal;

  ReadTransaction(Driver driver, Attempt attempt, Optional<Recording.Journal> journal) {
    this.driver = driver;
    this.attempt = attempt;
    this.journal = journal;
  }

  /// Its id. Another attempt at the same has another.
  public TxnId id() {
    return attempt.txn();
  }

  /// The value of a key.
  public Optional<Value> get(Key key) {
    return getEntry(key).map(Entry::value);
  }

  /// The value of a key, and when it was committed.
  public Optional<Entry> getEntry(Key key) {
    Optional<Entry> entry = driver.await(then -> attempt.get(key, then));
    recordRead(key, entry);
    return entry;
  }

  /// The values of those of the keys that have one, in the order given; read together, in one
  /// round.
  public Map<Key, Value> getAll(List<Key> keys) {
    List<Optional<Entry>> entries = driver.await(then -> attempt.getAll(keys, then));
    var values = new LinkedHashMap<Key, Value>();
    for (int i = 0; i < keys.size(); i++) {
      recordRead(keys.get(i), entries.get(i));
      entries.get(i).ifPresent(entry -> values.put(entry.key(), entry.value()));
    }
    return values;
  }

  /// The keys of a range that have a value, in order. Nothing is read until the rows are asked for.
  public RangeScan scan(KeyRange range) {
    return new RangeScan(
        range, this::rows, (keys, limit, reverse, onProgress) -> pages(keys, limit, reverse));
  }

  /// Has ranges read together, in one round as far as limits allow, for `known` to tell. For layers
  /// above this one that know early what they will ask for.
  public void readAhead(List<Wanted> ranges) {
    var requests = new ArrayList<Consumer<Consumer<Answer<Boolean>>>>();
    for (int from = 0; from < ranges.size(); from += Limits.PAGE_ROWS_MAX) {
      List<Scan> scans =
          ranges.subList(from, Math.min(ranges.size(), from + Limits.PAGE_ROWS_MAX)).stream()
              .map(one -> start(one.range(), one.limit(), one.reverse()))
              .toList();
      requests.add(then -> attempt.readAhead(scans, then));
    }
    driver.awaitAll(requests);
  }

  /// What can be told of a range without asking anybody: what this transaction has read of it, with
  /// its own writes over that.
  public Known known(Wanted wanted) {
    Scan scan = start(wanted.range(), wanted.limit(), wanted.reverse());
    boolean isWhole = driver.tell(session -> scan.advance().isEmpty());
    List<Entry> rows = scan.take();
    rows.forEach(entry -> recordRead(entry.key(), Optional.of(entry)));
    return new Known(rows, isWhole);
  }

  /// What a range would hold if the store had nothing in it: the transaction's own writes.
  public List<Entry> own(KeyRange range, boolean reverse) {
    return driver.tell(session -> attempt.buffer().own(range, reverse));
  }

  /// Whether all of a range was read and nothing was found there, whatever was written since.
  public boolean wasEmpty(KeyRange range) {
    return driver.tell(session -> attempt.buffer().wasEmpty(range));
  }

  /// Some rows of a range.
  ///
  /// @param rest the keys that are still to be read
  record Page(List<Entry> rows, KeyRange rest) {}

  /// As many rows of a range as the store gives at a time; perhaps none, before deleted keys.
  ///
  /// @param limit 1 or more
  Page firstPage(KeyRange range, int limit, boolean reverse) {
    Scan scan = start(range, limit, reverse);
    List<Entry> rows = driver.await(then -> attempt.step(scan, then));
    rows.forEach(entry -> recordRead(entry.key(), Optional.of(entry)));
    return new Page(rows, scan.left());
  }

  /// Reads at most one row of a range that is not empty.
  ///
  /// @return the first key beyond the shards that have answered, unless those have the last keys
  Optional<Key> sample(KeyRange range) {
    firstPage(range, 1, false);
    return driver.tell(session -> attempt.lastShardEnd());
  }

  void record(Op op) {
    journal.ifPresent(to -> to.add(op));
  }

  /// How many operations are recorded by now.
  int opsRecorded() {
    return journal.map(Recording.Journal::size).orElse(0);
  }

  /// Drops the writes recorded since then, and what was read of them.
  void forgetWrites(int since) {
    journal.ifPresent(from -> from.forgetWrites(since));
  }

  void recordRead(Key key, Optional<Entry> entry) {
    if (isRecorded()) {
      record(
          new Op.Read(
              text(key), entry.map(found -> text(found.value())), entry.flatMap(Entry::version)));
    }
  }

  boolean isRecorded() {
    return journal.isPresent();
  }

  Driver driver() {
    return driver;
  }

  Attempt attempt() {
    return attempt;
  }

  /// A text that names these bytes and no others.
  static String text(Key key) {
    return text(key.unsafeBytes());
  }

  static String text(Value value) {
    return text(value.unsafeBytes());
  }

  private static String text(byte[] bytes) {
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      if (!text.startsWith(HEX)) {
        return text;
      }
    } catch (CharacterCodingException notText) {
      // Then it is written as bytes.
    }
    return HEX + HexFormat.of().formatHex(bytes);
  }

  List<Entry> rows(KeyRange range, int limit, boolean reverse) {
    Scan scan = start(range, limit, reverse);
    List<Entry> rows = driver.await(then -> attempt.rows(scan, then));
    rows.forEach(entry -> recordRead(entry.key(), Optional.of(entry)));
    return rows;
  }

  private Supplier<List<Entry>> pages(KeyRange range, int limit, boolean reverse) {
    Scan scan = start(range, limit, reverse);
    return () -> page(scan);
  }

  private List<Entry> page(Scan scan) {
    List<Entry> page = driver.await(then -> attempt.page(scan, then));
    page.forEach(entry -> recordRead(entry.key(), Optional.of(entry)));
    return page;
  }

  private Scan start(KeyRange range, int limit, boolean reverse) {
    try {
      return attempt.scan(range, limit, reverse);
    } catch (InvalidRequest wrong) {
      throw Driver.translated(wrong);
    }
  }
}
