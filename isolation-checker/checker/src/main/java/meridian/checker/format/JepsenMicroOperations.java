package meridian.checker.format;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.checker.History;
import meridian.checker.HistoryBuilder;
import meridian.checker.Outcome;

/// Parses the micro-operations of a Jepsen transaction: `[[:append 5 1] [:r 5 [1]]]`.
final class JepsenMicroOperations {
  private static final String[] KINDS = {"r", "append", "w"};

  /// A placeholder for a key that the client chooses after the invocation.
  private static final int ANY_KEY = -1;

  private final TextCursor cursor;
  private final HistoryBuilder builder;
  private final ValueParser elements;

  /// Whether a write may have a nil key or lack a value. This is allowed in an invocation, whose
  /// completion can supply the missing part.
  private final boolean placeholders;

  private final List<Write> writes = new ArrayList<>();

  /// A parsed write or append.
  ///
  /// @param at the write's offset in the input text
  private record Write(History.Kind kind, int key, long value, int at) {
    /// Whether a completion's write matches this invoked write, whose key or value may be nil if
    /// the client chose it later.
    boolean isCompletedBy(Write other) {
      return kind == other.kind
          && (key == other.key || key == ANY_KEY)
          && (value == other.value || value == History.ABSENT);
    }
  }

  private JepsenMicroOperations(TextCursor cursor, HistoryBuilder builder, boolean placeholders) {
    this.placeholders = placeholders;
    this.cursor = cursor;
    this.builder = builder;
    this.elements = new ValueParser(cursor, builder);
  }

  /// Adds a transaction's operations to the history: all those of a successful completion, or else
  /// only the writes listed by the invocation or the completion.
  ///
  /// @throws meridian.checker.BadHistory if a successful completion omits an invoked write, or an
  ///   `:info` changes one
  static void read(
      Optional<JepsenValue> invocation,
      Optional<JepsenValue> completion,
      Outcome outcome,
      HistoryBuilder builder) {
    boolean successful = outcome == Outcome.COMMITTED && completion.isPresent();
    var completed = parse(completion, successful, false, builder);
    var invoked = parse(invocation, false, completion.isPresent(), builder);
    var extra = new ArrayList<>(completed.reversed());
    var merged = new ArrayList<Write>();
    var dropped = new ArrayList<Write>();
    for (var write : invoked) {
      var match = removeMatch(write, extra);
      if (match.isEmpty() && successful) {
        var text = invocation.orElseThrow().cursor();
        text.at = write.at();
        throw text.error(
            "the :ok completion on line "
                + completion.orElseThrow().line()
                + " omits or changes this write of its invocation");
      }
      if (match.isPresent() || write.key() != ANY_KEY) {
        if (match.isEmpty()) {
          dropped.add(write);
        }
        merged.add(match.orElse(write));
      }
    }
    if (outcome == Outcome.UNKNOWN) {
      completion.ifPresent(result -> removeRestated(dropped, extra, result));
    }
    if (!successful) {
      merged.addAll(extra.reversed());
      for (var write : dropped.isEmpty() ? completed : merged) {
        builder.add(write.kind(), write.key(), write.value());
      }
    }
  }

  /// Removes from `extra` the writes of a Jepsen `:info` completion that merely repeat an invoked
  /// write without its value. Throws if the completion changes an invoked write.
  private static void removeRestated(List<Write> dropped, List<Write> extra, JepsenValue info) {
    for (var write : dropped) {
      extra.removeIf(other -> other.isCompletedBy(write));
      if (extra.stream().anyMatch(other -> other.key() == write.key())) {
        throw info.cursor().error("this :info completion changes a write of its invocation");
      }
    }
  }

  /// Removes and returns the completed write that matches an invoked one. Searches from the end of
  /// `reversed`, where the match is if invocation and completion list their writes in the same
  /// order.
  private static Optional<Write> removeMatch(Write invoked, List<Write> reversed) {
    for (int at = reversed.size() - 1; at >= 0; at--) {
      if (invoked.isCompletedBy(reversed.get(at))) {
        return Optional.of(reversed.remove(at));
      }
    }
    return Optional.empty();
  }

  /// Returns the writes of a value.
  ///
  /// @param adds whether to add all its operations to the history too
  private static List<Write> parse(
      Optional<JepsenValue> value, boolean adds, boolean placeholders, HistoryBuilder builder) {
    return value
        .map(each -> new JepsenMicroOperations(each.cursor(), builder, placeholders).list(adds))
        .orElse(List.of());
  }

  private List<Write> list(boolean adds) {
    cursor.at++;
    while (true) {
      cursor.skipBlanks();
      if (cursor.take(']') || cursor.take(')')) {
        return writes;
      }
      if (!elements.atList()) {
        throw cursor.bad("a micro-operation");
      }
      cursor.at++;
      microOperation(adds);
      cursor.skipBlanks();
      if (!cursor.take(']') && !cursor.take(')')) {
        throw cursor.bad("the end of a micro-operation");
      }
    }
  }

  private void microOperation(boolean adds) {
    cursor.skipBlanks();
    boolean quoted = cursor.take('"');
    if (!quoted) {
      cursor.expect(':');
    }
    int start = cursor.at;
    var kind = cursor.word(KINDS);
    if (quoted) {
      cursor.expect('"');
    }
    int key = placeholders && takeNil() ? ANY_KEY : elements.key();
    cursor.skipBlanks();
    switch (kind) {
      case "append" -> write(new Write(History.Kind.APPEND, key, written(), start), adds);
      case "w" -> write(new Write(History.Kind.WRITE, key, written(), start), adds);
      case "r" -> seen(key, adds);
      default -> {
        cursor.at = start;
        throw cursor.bad("append, r or w");
      }
    }
  }

  private boolean takeNil() {
    cursor.skipBlanks();
    int start = cursor.at;
    var word = cursor.peek() == 'n' ? cursor.word() : "";
    boolean nil = word.equals("nil") || word.equals("null");
    cursor.at = nil ? cursor.at : start;
    return nil;
  }

  private long written() {
    boolean missing = cursor.peek() == ']' || cursor.peek() == ')';
    return placeholders && missing ? History.ABSENT : elements.value();
  }

  private void write(Write write, boolean adds) {
    writes.add(write);
    if (adds) {
      builder.add(write.kind(), write.key(), write.value());
    }
  }

  private void seen(int key, boolean known) {
    if (cursor.peek() == ']' || cursor.peek() == ')') {
      if (known) {
        builder.add(History.Kind.READ, key, History.ABSENT); // Elle reads a missing value as nil
      }
      return;
    }
    if (!known) {
      cursor.skipValue();
    } else if (elements.atList()) {
      elements.list();
      builder.readList(key, elements.array(), elements.size());
    } else {
      builder.add(History.Kind.READ, key, elements.value());
    }
  }
}
