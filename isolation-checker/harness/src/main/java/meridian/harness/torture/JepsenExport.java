package meridian.harness.torture;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;

/// Converts a recording to Jepsen histories for Elle. `history.edn` gets the list operations
/// (`list-append`) or, if there are none, the register operations (`rw-register`). Elle cannot
/// check a mixture, so if there are both, the register operations go to `history-registers.edn`.
final class JepsenExport {
  private static final ObjectReader JSON = new ObjectMapper().reader();
  private static final long NANOS_PER_MICRO = 1_000;
  private static final Set<String> RANGE_OPERATIONS = Set.of("scan", "delete-range");

  /// A transaction, restricted to either its lists or its registers. Operations are kept as text,
  /// since a long run has many.
  ///
  /// @param complete empty if the outcome is unknown
  /// @param asked the operations as invoked
  /// @param told the operations as completed
  private record Txn(
      long session, long invoke, Optional<Long> complete, String type, String asked, String told) {}

  /// An invocation or a completion, with the time that orders it in the file.
  private record Entry(long micros, boolean isInvoke, Txn txn) {}

  private JepsenExport() {}

  /// Writes the histories.
  ///
  /// @param recording the input file, in Meridian's own format
  static void write(Path recording, Path folder) throws IOException {
    Set<String> lists = new HashSet<>();
    forEachEvent(recording, event -> addLists(event, lists));
    Path main = folder.resolve("history.edn");
    if (!lists.isEmpty()) {
      write(transactions(recording, lists::contains), main);
    }
    Set<String> deleted = new HashSet<>();
    forEachEvent(recording, event -> addDeleted(event, deleted));
    List<Txn> registers =
        transactions(recording, key -> !lists.contains(key) && !deleted.contains(key));
    if (lists.isEmpty()) {
      write(registers, main);
    } else if (!registers.isEmpty()) {
      write(registers, folder.resolve("history-registers.edn"));
    }
  }

  private static void forEachEvent(Path recording, Consumer<JsonNode> then) throws IOException {
    try (Stream<String> lines = Files.lines(recording)) {
      for (String line : (Iterable<String>) lines::iterator) {
        then.accept(JSON.readTree(line));
      }
    }
  }

  /// Collects the keys that an event deletes. The export omits them, as it does range operations,
  /// because Elle takes `nil` for the initial state.
  private static void addDeleted(JsonNode event, Set<String> deleted) {
    for (JsonNode op : event.path("ops")) {
      if (op.path(0).asString().equals("write") && op.path(2).isNull()) {
        deleted.add(op.path(1).asString());
      }
    }
  }

  /// Adds the keys that were used as lists.
  private static void addLists(JsonNode event, Set<String> lists) {
    for (JsonNode op : event.path("ops")) {
      if (op.path(0).asString().equals("append") || op.path(2).isArray()) {
        lists.add(op.path(1).asString());
      }
    }
  }

  private static List<Txn> transactions(Path recording, Predicate<String> keys) throws IOException {
    List<Txn> found = new ArrayList<>();
    forEachEvent(recording, event -> transaction(event, keys).ifPresent(found::add));
    return found;
  }

  private static Optional<Txn> transaction(JsonNode event, Predicate<String> keys) {
    List<JsonNode> ops = new ArrayList<>();
    event.path("ops").forEach(op -> ops.add(op));
    ops.removeIf(
        op ->
            RANGE_OPERATIONS.contains(op.path(0).asString()) || !keys.test(op.path(1).asString()));
    String type = type(event.path("outcome").asString());
    return ops.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Txn(
                event.path("session").asLong(),
                event.path("invoke").asLong(),
                event.path("complete").isNumber()
                    ? Optional.of(event.path("complete").asLong())
                    : Optional.empty(),
                type,
                edn(ops, false),
                edn(ops, type.equals("ok"))));
  }

  private static String edn(List<JsonNode> ops, boolean isKnown) {
    return ops.stream().map(op -> edn(op, isKnown)).collect(Collectors.joining(" "));
  }

  private static String type(String outcome) {
    return switch (outcome) {
      case "committed" -> "ok";
      case "aborted" -> "fail";
      default -> "info";
    };
  }

  /// Writes entries in time order, since Elle takes file order as real-time order. At equal times,
  /// invocations go first, so that the transactions are concurrent. The `:info` of an unknown
  /// outcome goes at the end.
  private static void write(List<Txn> transactions, Path file) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (Txn txn : transactions) {
      entries.add(new Entry(txn.invoke, true, txn));
      entries.add(new Entry(txn.complete.orElse(Long.MAX_VALUE), false, txn));
    }
    entries.sort(
        Comparator.comparingLong(Entry::micros)
            .thenComparing(Entry::isInvoke, Comparator.reverseOrder()));
    try (BufferedWriter out = Files.newBufferedWriter(file)) {
      new Writer(out).write(entries);
    }
  }

  /// Writes operations, and assigns Jepsen process numbers to sessions.
  private static final class Writer {
    private final BufferedWriter out;

    /// Each session's current Jepsen process number. A Jepsen process may have only one pending
    /// operation, so a session gets a new number if it starts a transaction while its last one is
    /// pending. A transaction with an unknown outcome (`:info`) stays pending until the history
    /// ends.
    private final Map<Long, Integer> processes = new HashMap<>();

    private final Set<Integer> busy = new HashSet<>();
    private final IdentityHashMap<Txn, Integer> pending = new IdentityHashMap<>();
    private int processesMade;
    private long index;

    Writer(BufferedWriter out) {
      this.out = out;
    }

    void write(List<Entry> entries) throws IOException {
      long begun = entries.isEmpty() ? 0 : entries.getFirst().micros;
      long last = begun;
      for (Entry entry : entries) {
        last = entry.micros == Long.MAX_VALUE ? last : entry.micros;
        int process = entry.isInvoke ? begin(entry.txn) : end(entry.txn);
        String type = entry.isInvoke ? "invoke" : entry.txn.type;
        out.write(
            "{:index %d, :type :%s, :process %d, :time %d, :f :txn, :value ["
                .formatted(index++, type, process, (last - begun) * NANOS_PER_MICRO));
        out.write((entry.isInvoke ? entry.txn.asked : entry.txn.told) + "]}\n");
      }
    }

    private int begin(Txn txn) {
      int process = processes.computeIfAbsent(txn.session, session -> processesMade++);
      if (!busy.add(process)) {
        process = processesMade++;
        processes.put(txn.session, process);
        busy.add(process);
      }
      pending.put(txn, process);
      return process;
    }

    private int end(Txn txn) {
      int process = Objects.requireNonNull(pending.remove(txn), "it ended before it began");
      if (!txn.type.equals("info")) {
        busy.remove(process);
      }
      return process;
    }
  }

  /// Formats one micro-operation. A read has a result only if its transaction committed.
  private static String edn(JsonNode op, boolean isKnown) {
    String key = op.path(1).toString();
    return switch (op.path(0).asString()) {
      case "append" -> "[:append " + key + " " + edn(op.path(2)) + "]";
      case "write" -> "[:w " + key + " " + edn(op.path(2)) + "]";
      default -> "[:r " + key + " " + (isKnown ? edn(op.path(2)) : "nil") + "]";
    };
  }

  private static String edn(JsonNode value) {
    if (value.isEmpty() && value.isContainer()) {
      return "nil"; // as Jepsen's own workloads report an empty list
    }
    if (value.isArray()) {
      List<String> elements = new ArrayList<>();
      value.forEach(element -> elements.add(edn(element)));
      return "[" + String.join(" ", elements) + "]";
    }
    return value.isNull() ? "nil" : value.toString();
  }
}
