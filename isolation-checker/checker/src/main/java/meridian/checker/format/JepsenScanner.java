package meridian.checker.format;

import java.util.ArrayList;
import java.util.List;
import meridian.checker.HistoryBuilder;
import meridian.checker.format.JepsenValue.Form;

/// Finds the operations in a block of a Jepsen history, and of each what must be known before it
/// can be paired with its invocation or its completion. What it did is read later.
final class JepsenScanner {
  /// What an operation says about its process: it begins something, or that has ended.
  enum Type {
    INVOKE,
    OK,
    FAIL,
    INFO,

    /// What the nemesis did: no transaction.
    NEMESIS
  }

  /// Who ran an operation: a number or, if the name is not empty, a name.
  record Process(long number, String name) {
    /// Nobody is named: each such operation is a session of its own.
    static final Process UNTOLD = new Process(Long.MIN_VALUE + 1, "");
  }

  /// In place of a value: there is none.
  private static final int NONE = -1;

  private final Cursor cursor;
  private final Elements elements;

  private final List<Operation> found = new ArrayList<>();

  /// @param index its place in the history, or UNTOLD
  /// @param time when it happened, or UNTOLD
  record Operation(Type type, Process process, JepsenValue value, long index, long time) {}

  /// In place of an index or a time.
  static final long UNTOLD = -1;

  JepsenScanner(Cursor block) {
    this.cursor = block;
    this.elements = new Elements(cursor, new HistoryBuilder());
  }

  /// The text, and the place in it that was not understood as an operation.
  Cursor rest() {
    return cursor;
  }

  List<Operation> found() {
    return found;
  }

  /// Finds operations up to the end of the text or to a closing bracket.
  JepsenScanner scan() {
    cursor.skipBlanks();
    while (!cursor.atEnd() && cursor.peek() != ']' && cursor.peek() != ')') {
      operation();
      cursor.skipBlanks();
    }
    return this;
  }

  // The map of one operation.

  private String type = "";
  private int typeAt;
  private Process process = Process.UNTOLD;
  private int value;
  private Form form = Form.MICRO_OPERATIONS;

  /// What may have been meant to be the process.
  private String misspelt = "";

  private long index;
  private long time;

  private void operation() {
    if (cursor.take('#')) {
      cursor.word();
      cursor.skipBlanks();
    }
    int start = cursor.at;
    cursor.expect('{');
    type = "";
    process = Process.UNTOLD;
    value = NONE;
    form = Form.MICRO_OPERATIONS;
    index = UNTOLD;
    time = UNTOLD;
    misspelt = "";
    while (true) {
      cursor.skipBlanks();
      if (cursor.take('}')) {
        break;
      }
      entry();
    }
    int end = cursor.at;
    if (type.isEmpty()) {
      cursor.at = start;
      throw cursor.bad("an operation with a :type");
    }
    if (process.equals(Process.UNTOLD) && !misspelt.isEmpty()) {
      cursor.at = start;
      throw cursor.bad("a process instead of " + misspelt);
    }
    var kind = process.name().equals("nemesis") ? Type.NEMESIS : type();
    found.add(new Operation(kind, process, value(kind, start), index, time));
    cursor.at = end;
  }

  private Type type() {
    return switch (type) {
      case "invoke" -> Type.INVOKE;
      case "ok" -> Type.OK;
      case "fail" -> Type.FAIL;
      case "info" -> Type.INFO;
      default -> {
        cursor.at = typeAt;
        throw cursor.bad("invoke, ok, fail or info");
      }
    };
  }

  private void entry() {
    boolean json = cursor.peek() == '"';
    var name = name();
    cursor.skipBlanks();
    if (json && cursor.take(':')) {
      cursor.skipBlanks();
    }
    switch (name) {
      case "type" -> {
        typeAt = cursor.at;
        type = name();
      }
      case "process" -> process = process();
      case "index" -> index = number();
      case "time" -> time = number();
      case "f" -> form = form();
      case "value" -> {
        value = cursor.at;
        cursor.skipValue();
      }
      default -> {
        boolean meant = Misspelt.is(name, "process") || OTHER_NAMES.contains(name);
        misspelt = meant ? name : misspelt;
        cursor.skipValue();
      }
    }
  }

  /// What others call a process. Who skips it finds no fault with the order of a session.
  private static final List<String> OTHER_NAMES =
      List.of("proc", "session", "client", "thread", "worker");

  /// A number that tells when something happened. Whatever else is there tells nothing.
  private long number() {
    int start = cursor.at;
    long number = cursor.atInteger() ? cursor.smallInteger() : UNTOLD;
    boolean whole = number >= 0 && !cursor.atFraction();
    cursor.at = start;
    cursor.skipValue();
    return whole ? number : UNTOLD;
  }

  /// A keyword, or a string.
  private String name() {
    if (cursor.peek() == '"') {
      return cursor.string();
    }
    if (!cursor.take(':')) {
      throw cursor.bad("a keyword or a string");
    }
    return cursor.word(USUAL);
  }

  private static final String[] USUAL = {
    "index", "time", "type", "invoke", "ok", "process", "f", "txn", "value", "info", "fail"
  };

  private Process process() {
    if (cursor.atInteger()) {
      int start = cursor.at;
      long number = cursor.smallInteger();
      if (number != Cursor.TOO_LARGE && !cursor.atFraction()) {
        return new Process(number, "");
      }
      cursor.at = start;
      return new Process(0, cursor.word());
    }
    if (cursor.startsWith("nil") || cursor.startsWith("null")) {
      cursor.skipValue();
      return Process.UNTOLD;
    }
    return new Process(0, name());
  }

  private Form form() {
    if (cursor.peek() != ':' && cursor.peek() != '"') {
      cursor.skipValue();
      return Form.MICRO_OPERATIONS;
    }
    return switch (cursor.take(':') ? cursor.word(USUAL) : cursor.string()) {
      case "read" -> Form.READ;
      case "write" -> Form.WRITE;
      case "cas" -> Form.CAS;
      default -> Form.MICRO_OPERATIONS;
    };
  }

  /// Rejects operations on other data types, such as queues: skipping them would hide violations.
  private JepsenValue value(Type kind, int start) {
    cursor.at = value == NONE ? start : value;
    boolean nil = value == NONE || cursor.startsWith("nil") || cursor.startsWith("null");
    if (!nil && kind != Type.NEMESIS) {
      boolean transaction = atMicroOperations();
      if (transaction || form != Form.MICRO_OPERATIONS) {
        return new JepsenValue(
            transaction ? Form.MICRO_OPERATIONS : form, cursor, value, cursor.lineOf(value), false);
      }
      // Other completions may have an error in place of the value.
      if (kind == Type.INVOKE || kind == Type.OK) {
        cursor.at = value;
        throw cursor.bad("a list of micro-operations, or an :f of :read, :write or :cas");
      }
    }
    return new JepsenValue(form, cursor, start, cursor.lineOf(start), true);
  }

  private boolean atMicroOperations() {
    if (!elements.atList()) {
      return false;
    }
    cursor.at++;
    cursor.skipBlanks();
    return elements.atList() || cursor.peek() == ']' || cursor.peek() == ')';
  }
}
