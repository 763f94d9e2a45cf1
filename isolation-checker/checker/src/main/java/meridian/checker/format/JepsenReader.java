package meridian.checker.format;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import meridian.checker.History;
import meridian.checker.HistoryBuilder;
import meridian.checker.Outcome;
import meridian.checker.format.JepsenScanner.Process;

/// Reads Jepsen histories of list-append or rw-register transactions, or of plain registers, in EDN
/// or JSON: a vector or a sequence of operation maps, with or without record tags.
///
/// Times are positions in the history: see [JepsenOrder]. A completion without an invocation has no
/// times. An operation that ended in `:info`, or never ended, has an unknown outcome. Only `:ok`
/// completions supply the results of reads.
///
/// Completions are paired with invocations sequentially. The scan before that step and the parsing
/// after it run on several blocks in parallel.
final class JepsenReader {
  private final BlockSplitter blocks;

  /// The pending invocations of each process. A process normally has at most one, but one of Elle's
  /// test histories has several. Completions are matched to them oldest first.
  private final Map<Process, Queue<Invocation>> pending = new LinkedHashMap<>();

  /// How many operations there were that name no process.
  private int anonymous;

  private final JepsenOrder order = new JepsenOrder();

  /// The position and time of the last operation.
  private long place = -1;

  private long time = JepsenScanner.UNSPECIFIED;

  /// Whether the history is a vector, and whether its closing bracket was met.
  private boolean vector;

  private boolean closed;

  /// What is left of the last block after its operations.
  private TextCursor rest = new TextCursor(new byte[0]);

  /// Whether register operations have Jepsen's independent keys (`[key value]`); empty until an
  /// operation reveals this.
  private Optional<Boolean> keyed = Optional.empty();

  private boolean hasMicroOperations;

  /// An invocation that awaits its completion.
  ///
  /// @param overlaps whether its process already had a pending invocation
  private record Invocation(long place, JepsenValue value, boolean overlaps) {}

  /// A transaction's invocation and completion. At least one is present.
  private record Transaction(
      Process session,
      long invoked,
      long completed,
      Outcome outcome,
      Optional<JepsenValue> invocation,
      Optional<JepsenValue> completion) {
    JepsenValue request() {
      return invocation.or(() -> completion).orElseThrow();
    }

    boolean isOnRegister() {
      return request().form() != JepsenValue.Form.MICRO_OPERATIONS
          && !(request().isNil() && completion.filter(JepsenValue::hasMicroOperations).isPresent());
    }
  }

  private JepsenReader(BlockSplitter blocks) {
    this.blocks = blocks;
  }

  /// Reads a whole text.
  static Recording read(byte[] bytes) throws IOException {
    return read(new BlockSplitter(new ByteArrayInputStream(bytes), bytes.length + 1));
  }

  /// Reads a history in which each block begins with an operation.
  ///
  /// @throws meridian.checker.BadHistory if the history is invalid, or a block begins otherwise;
  ///   the caller must then read it as a single block
  static Recording read(BlockSplitter blocks) throws IOException {
    return new JepsenReader(blocks).read();
  }

  static boolean recognises(TextCursor start) {
    start.skipBlanks();
    if (start.take('[') || start.take('(')) {
      start.skipBlanks();
    }
    if (start.take('#')) {
      start.word();
      start.skipBlanks();
    }
    if (!start.take('{')) {
      return false;
    }
    int from = start.at;
    start.at = from - 1;
    start.skipValue();
    var first =
        new String(start.bytes, from, start.at - from, java.nio.charset.StandardCharsets.UTF_8);
    return first.contains("type")
        && (first.contains("invoke")
            || first.contains("ok")
            || first.contains("info")
            || first.contains("fail"));
  }

  private Recording read() throws IOException {
    var builder = new HistoryBuilder();
    try (var workers = OrderedParallelTasks.workers()) {
      var read = new OrderedParallelTasks<HistoryBuilder>(workers, builder::addAll);
      var scanned =
          new OrderedParallelTasks<JepsenScanner>(
              workers,
              block -> {
                var paired = pair(block);
                read.add(() -> read(paired));
              });
      for (boolean first = true; blocks.next(); first = false) {
        var block = blocks.cursor();
        if (first) {
          block.skipBlanks();
          vector = block.take('[') || block.take('(');
        }
        scanned.add(() -> new JepsenScanner(block).scan());
      }
      scanned.finish();
      if (vector && !closed) {
        throw rest.bad("the closing bracket");
      }
      var open = new ArrayList<Transaction>();
      pending.forEach(
          (process, begun) ->
              begun.forEach(
                  invocation ->
                      open.add(
                          transaction(
                              process,
                              Optional.of(invocation),
                              Optional.empty(),
                              Outcome.UNKNOWN))));
      read.add(() -> read(open));
      read.finish();
    }
    boolean registers = keyed.isPresent() && !hasMicroOperations;
    return new Recording(builder.build(), registers ? Recording.JEPSEN_REGISTER : "Jepsen");
  }

  private List<Transaction> pair(JepsenScanner block) {
    rest = block.rest();
    checkEnd();
    var paired = new ArrayList<Transaction>();
    for (var operation : inOrder(block)) {
      place += order.isTie(operation.time(), time) ? 0 : 1;
      time = operation.time();
      switch (operation.type()) {
        case NEMESIS -> {}
        case INVOKE -> {
          var begun = pending.computeIfAbsent(operation.process(), _ -> new ArrayDeque<>(1));
          begun.add(new Invocation(place, operation.value(), !begun.isEmpty()));
        }
        case OK -> paired.add(completed(operation, Outcome.COMMITTED));
        case FAIL -> paired.add(completed(operation, Outcome.ABORTED));
        case INFO -> paired.add(completed(operation, Outcome.UNKNOWN));
      }
    }
    pending.values().forEach(begun -> detachPending(begun, block.rest()));
    return paired;
  }

  /// @throws meridian.checker.BadHistory if the operations need sorting and the input has several
  ///   blocks
  private List<JepsenScanner.Operation> inOrder(JepsenScanner block) {
    if (order.continuesInOrder(block.found())) {
      return block.found();
    }
    if (!blocks.isWhole()) {
      throw rest.bad("operations in the order of their index");
    }
    return order.sorted(block.found());
  }

  private Transaction completed(JepsenScanner.Operation operation, Outcome outcome) {
    var process = operation.process();
    var result = operation.value();
    var queue = pending.getOrDefault(process, new ArrayDeque<>(0));
    var begun = Optional.ofNullable(queue.poll());
    if (begun.isPresent() && (begun.get().overlaps() || !queue.isEmpty())) {
      // The process has overlapping invocations, so this completion may belong to another one and
      // cannot be validated against `begun`.
      if (result.hasMicroOperations()) {
        begun = Optional.of(new Invocation(begun.get().place(), result, true));
      } else if (begun.get().value().form() != JepsenValue.Form.MICRO_OPERATIONS
          && !hasMicroOperations) {
        throw result
            .cursor()
            .error(
                "the process has several register operations under way, the first since line "
                    + begun.get().value().line());
      }
    }
    return transaction(process, begun, Optional.of(result), outcome);
  }

  private Transaction transaction(
      Process process,
      Optional<Invocation> begun,
      Optional<JepsenValue> completion,
      Outcome outcome) {
    var transaction =
        new Transaction(
            process.equals(Process.UNSPECIFIED) ? new Process(0, "untold-" + ++anonymous) : process,
            begun.map(Invocation::place).orElse(History.NEVER_BEFORE),
            begun.isPresent() ? place : History.NEVER_AFTER,
            outcome,
            begun.map(
                invoked -> JepsenRegisterOperations.request(invoked.value(), completion, outcome)),
            completion);
    var request = transaction.request();
    if (!transaction.isOnRegister()) {
      hasMicroOperations |= request.hasMicroOperations();
    } else if (outcome == Outcome.COMMITTED || (begun.isPresent() && !request.isNil())) {
      requireUniformKeys(request);
    }
    return transaction;
  }

  /// Requires that all register operations have a key, or none. In a mixture, `[a b]` could be
  /// either a register's value or a key and a value.
  private void requireUniformKeys(JepsenValue request) {
    boolean hasKey = JepsenRegisterOperations.hasKey(request);
    if (keyed.orElse(hasKey) != hasKey) {
      throw request.cursor().bad("[key value] in all register operations or in none");
    }
    keyed = Optional.of(hasKey);
  }

  /// Copies pending invocations out of a block. They may never complete, and would keep the whole
  /// block in memory.
  private void detachPending(Queue<Invocation> begun, TextCursor block) {
    for (int i = begun.size(); i > 0 && !blocks.isWhole(); i--) {
      var invocation = begun.remove();
      if (invocation.value().text() == block) {
        invocation =
            new Invocation(
                invocation.place(), invocation.value().detached(), invocation.overlaps());
      }
      begun.add(invocation);
    }
  }

  /// Checks that nothing follows a block's operations, except for the closing bracket of a history
  /// that is a vector.
  private void checkEnd() {
    if (!rest.atEnd()) {
      if (!vector || closed) {
        throw rest.bad("'{'");
      }
      closed = true;
      rest.at++;
      rest.skipBlanks();
      if (!rest.atEnd()) {
        throw rest.bad("nothing after the closing bracket");
      }
    }
  }

  private static HistoryBuilder read(List<Transaction> transactions) {
    var builder = new HistoryBuilder();
    var registers = new JepsenRegisterOperations(builder);
    for (var each : transactions) {
      var session = each.session();
      builder.begin(
          session.name().isEmpty()
              ? builder.sessionNumber(session.number())
              : builder.sessionNumber(session.name()),
          each.invoked());
      if (each.isOnRegister()) {
        builder.atLine(each.completion().orElse(each.request()).line());
        registers.read(each.request(), each.completion(), each.outcome());
      } else {
        readMicroOperations(each, builder);
      }
      builder.end(each.outcome(), each.completed());
    }
    return builder;
  }

  private static void readMicroOperations(Transaction transaction, HistoryBuilder builder) {
    var invocation = transaction.invocation().filter(JepsenValue::hasMicroOperations);
    var completion = transaction.completion().filter(JepsenValue::hasMicroOperations);
    if (transaction.outcome() == Outcome.COMMITTED && completion.isEmpty()) {
      var result = transaction.completion().orElseThrow();
      if (invocation.isEmpty() || !result.isNil()) {
        throw result.cursor().bad("a list of micro-operations as the :value");
      }
    }
    completion.or(() -> invocation).ifPresent(value -> builder.atLine(value.line()));
    JepsenMicroOperations.read(invocation, completion, transaction.outcome(), builder);
  }
}
