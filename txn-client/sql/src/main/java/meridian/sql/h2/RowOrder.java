package meridian.sql.h2;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.sql.bind.Translation;
import org.h2.message.DbException;

/// Refuses a statement at the moment at which one of its functions or BEFORE triggers could notice
/// that H2 does not follow PostgreSQL's order.
///
/// PostgreSQL computes, writes and returns one row after another, runs a change within WITH as its
/// rows are read, and cascades last. H2 does some of that work early: it fills buffers, writes all
/// rows before RETURNING, and runs WITH first. So this class notes what the work for each row has
/// read and written, and which rows PostgreSQL would have reached by now. It is an error for a call
/// to read a key that early work has written, or for anything to write a table that an early call
/// has read. A statement's own reads do not count, since they see only its snapshot.
final class RowOrder {
  /// The accesses of one part of a statement, each with the last row for which it was made.
  private static final class Work {
    final NavigableMap<Key, Long> written = new TreeMap<>();
    final Map<KvTable, Long> read = new HashMap<>();
    long rows;
    long afterRows;

    /// The work for later rows than this is early.
    long reached;

    Work(long reached) {
      this.reached = reached;
    }
  }

  private static final String MAIN = "";
  private static final String CASCADES = "cascades";
  private static final String BUFFERS = "buffers";
  private static final String SOURCE = "source";

  private final BeforeImages images;

  /// That of the statement within which a function or a trigger runs this one.
  private final Optional<RowOrder> outer;

  private final boolean seesOuterWrites;

  /// By the names above, and by those of the changes within WITH. Empty if no call can matter.
  private final Map<String, Work> parts = new HashMap<>();

  private boolean writesEachRow;
  private Work change = new Work(0);

  /// Present while a value is being computed.
  private Optional<CallSite> site = Optional.empty();

  RowOrder(BeforeImages images, Optional<RowOrder> outer, boolean seesOuterWrites) {
    this.images = images;
    this.outer = outer;
    this.seesOuterWrites = seesOuterWrites;
  }

  /// Starts the execution of a statement that may change rows and call functions.
  void begin(Translation statement) {
    writesEachRow = statement.callsVolatileFunction();
    change = new Work(Long.MAX_VALUE);
    parts.put(MAIN, change);
  }

  /// Ends an execution. Its AFTER triggers follow all rows, as in PostgreSQL.
  void end() {
    parts.clear();
  }

  /// Starts a change within WITH, or without a name the main statement after them.
  void beginStep(Optional<String> name) {
    if (!parts.isEmpty()) {
      parts.values().forEach(part -> part.reached = 0);
      change = new Work(Long.MAX_VALUE);
      parts.put(name.orElse(MAIN), change);
    }
  }

  /// Computes a function's value, or the only row of a query, for H2.
  <T> T compute(Supplier<T> value) {
    Optional<CallSite> was = site;
    site = parts.isEmpty() ? was : was.or(() -> Optional.of(CallSite.current(writesEachRow)));
    try {
      return value.get();
    } finally {
      site = was;
    }
  }

  /// Notes that an INSERT has received a row, which shows whether its query has run ahead.
  void received() {
    Work source = parts.remove(SOURCE);
    if (source == null) {
      return;
    }
    Work own = CallSite.isStreaming() ? change : part(BUFFERS);
    source.written.keySet().forEach(key -> own.written.put(key, row(own)));
    source.read.keySet().forEach(table -> own.read.put(table, row(own)));
    if (!own.equals(change)) {
      parts.values().stream()
          .filter(part -> !part.equals(change))
          .forEach(part -> part.reached = 0);
    }
  }

  void countRows(int count) {
    change.rows += images.isChecking() ? 0 : count;
  }

  /// Tests the conditions of a row's AFTER triggers, which H2 may do after it has written others.
  void afterRow(Runnable conditions) {
    long was = change.reached;
    change.reached = images.isChecking() ? was : ++change.afterRows;
    conditions.run();
    change.reached = was;
  }

  /// Returns the action to take for each row that RETURNING reads of the completed change.
  Runnable returning() {
    Work returned = change;
    returned.reached = 0;
    return () -> returned.reached++;
  }

  /// Returns the action to take for each row that one scan reads of a WITH query.
  Runnable scanning(String name) {
    Work step = parts.get(name);
    CallSite reader = step == null ? CallSite.BUFFER : CallSite.current(true);
    if (step == null || reader == CallSite.BUFFER) {
      return () -> {};
    }
    if (reader == CallSite.SOURCE) {
      part(SOURCE); // see received()
    }
    var rows = new AtomicLong();
    return () -> step.reached = Math.max(step.reached, rows.incrementAndGet());
  }

  /// Whether reads matter, because a function or a trigger runs this statement.
  boolean isNested() {
    return outer.isPresent();
  }

  /// @param isSearch false for the check that a new key is unused
  void read(KvTable table, KeyRange keys, boolean isSearch) {
    if (outer.isPresent() && seesOuterWrites) {
      outer.get().readByCall(table, keys, isSearch);
    } else if (outer.isPresent()) {
      outer.get().read(table, keys, isSearch);
    }
  }

  private void readByCall(KvTable table, KeyRange keys, boolean isSearch) {
    if (!parts.isEmpty()) {
      Work own = current();
      for (Work part : parts.values()) {
        if (mayBeEarly(part, own)) {
          var tail = part.written.tailMap(keys.start());
          for (long row : keys.end().map(tail::headMap).orElse(tail).values()) {
            require(row <= part.reached, table);
          }
        }
      }
      if (isSearch || !own.equals(change)) {
        own.read.merge(table, row(own), Math::max);
      }
    }
    outer.ifPresent(further -> further.readByCall(table, keys, isSearch));
  }

  /// Notes a write of the statement or of one of its calls.
  void write(KvTable table, Key key) {
    if (!parts.isEmpty()) {
      Work own = current();
      for (Work part : parts.values()) {
        require(!mayBeEarly(part, own) || part.read.getOrDefault(table, 0L) <= part.reached, table);
      }
      own.written.merge(key, row(own), Math::max);
    }
    outer.ifPresent(further -> further.write(table, key));
  }

  private Work current() {
    return images.isChecking()
        ? part(CASCADES)
        : switch (site.orElse(CallSite.ROW)) {
          case ROW -> change;
          case SOURCE -> part(SOURCE);
          case BUFFER -> part(BUFFERS);
        };
  }

  private Work part(String name) {
    return parts.computeIfAbsent(name, any -> new Work(0));
  }

  private long row(Work own) {
    return own.equals(change) ? Math.min(own.rows + 1, own.reached) : 1;
  }

  /// Nothing comes after a cascade, and the calls within one buffer keep their order.
  private boolean mayBeEarly(Work part, Work own) {
    return !images.isChecking()
        && part.reached != Long.MAX_VALUE
        && (!part.equals(own) || own.equals(change));
  }

  private static void require(boolean isInOrder, KvTable table) {
    if (!isInOrder) {
      throw DbException.fromUser(
          "0A000",
          ("a volatile function or a trigger that uses %s is not supported here, because it would not see this statement's changes row by row: "
                  + "call it in VALUES, SET or the plain outer SELECT of an INSERT, declare it STABLE, or split the statement")
              .formatted(table.getName()));
    }
  }
}
