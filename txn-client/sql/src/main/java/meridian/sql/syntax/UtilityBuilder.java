package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Collects the parts of a [Statement.Utility] while it is parsed. Tokens that are read and not
/// replaced are copied, for H2 to accept or refuse.
final class UtilityBuilder {
  private final Tokens in;
  private final List<Statement.Part> parts = new ArrayList<>();
  private final List<SchemaAction> actions = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private List<String> subject = List.of();
  private boolean createsSubject;
  private boolean isConditional;
  private boolean isForH2 = true;

  /// The index of the first token that `parts` does not cover.
  private int copied;

  UtilityBuilder(Tokens in) {
    this.in = in;
  }

  Statement build() {
    copy();
    return new Statement.Utility(
        subject, createsSubject, isConditional, isForH2 ? parts : List.of(), actions, warnings);
  }

  /// Reads IF EXISTS or IF NOT EXISTS, if it comes next.
  void condition() {
    isConditional = !in.takeAny("IF NOT EXISTS", "IF EXISTS").isEmpty();
  }

  /// Reads the name of the relation that the statement creates or alters.
  List<String> subject(boolean isNew) {
    createsSubject = isNew;
    // Through JDBC, a table may be named ONLY.
    omit(
        () -> {
          if (!in.isJdbc() || in.peek(2).isAny(Set.of(".", "ADD", "ALTER", "DROP", "USING"))) {
            in.take("ONLY");
          }
        });
    subject = name(Statement.Role.SUBJECT);
    return subject;
  }

  List<String> name(Statement.Role role) {
    return add(() -> new Statement.ObjectName(role, in.qualifiedName())).parts();
  }

  /// Reads the name of a column, and quotes it, since H2 reserves more words than PostgreSQL.
  String column() {
    String name = in.peek().value();
    replace(in::name, Token.quoted(name));
    return name;
  }

  List<String> columns() {
    return in.enclosedList(
        () -> {
          String name = column();
          in.takeAny("ASC", "DESC");
          in.takeAny("NULLS FIRST", "NULLS LAST");
          return name;
        });
  }

  /// Reads RENAME TO, SET SCHEMA or OWNER TO, and returns whether one came next.
  boolean commonAction(SchemaAction.ObjectKind kind) {
    if (in.take("OWNER", "TO")) {
      in.label();
      withoutH2();
    } else if (in.take("RENAME", "TO")) {
      act(new SchemaAction.Rename(kind, name(Statement.Role.SIBLING)));
    } else if (in.is("SET", "SCHEMA") && kind != SchemaAction.ObjectKind.INDEX) {
      replace(() -> in.take("SET", "SCHEMA"), "RENAME TO");
      act(
          new SchemaAction.Rename(
              kind,
              add(() ->
                      new Statement.ObjectName(
                          Statement.Role.SIBLING, List.of(in.name(), subject.getLast())))
                  .parts()));
    } else {
      return false;
    }
    return true;
  }

  /// Reads a list of storage parameters. Those that only tune PostgreSQL's files are accepted.
  void storageParameters() {
    storageParameters(() -> false);
  }

  /// @param other reads a parameter that has an effect, and returns whether one came next
  void storageParameters(BooleanSupplier other) {
    in.enclosedList(
        () -> {
          if (other.getAsBoolean()) {
            return "";
          }
          int at = in.offset();
          String name = in.qualifiedName().getLast();
          if (!name.matches(
              "(?i)fillfactor|autovacuum_\\w+|n_distinct|deduplicate_items|fastupdate|gin_pending_list_limit")) {
            throw SqlError.unsupported("the option " + name, "omit it").at(at);
          }
          if (in.take("=")) {
            in.take("-");
            in.next();
          }
          return name;
        });
  }

  void act(SchemaAction action) {
    actions.add(action);
  }

  void warn(String message) {
    warnings.add(message);
  }

  /// Leaves the whole statement to its actions.
  void withoutH2() {
    isForH2 = false;
  }

  boolean isForH2() {
    return isForH2;
  }

  /// Makes one part stand for all that has been read.
  void replaceAll(Statement.Part part) {
    copy();
    parts.clear();
    parts.add(part);
  }

  /// Returns the number of parts up to the current token.
  int position() {
    copy();
    return parts.size();
  }

  /// Moves the parts from one [#position] on to an earlier one.
  void moveBack(int from, int to) {
    int end = position();
    Collections.rotate(parts.subList(to, end), end - from);
  }

  void omit(Runnable reader) {
    replace(reader, "");
  }

  /// Omits the first of some phrases that comes next, and returns whether one did.
  boolean omitAny(String... phrases) {
    boolean isNext = Stream.of(phrases).anyMatch(phrase -> in.is(phrase.split(" ")));
    if (isNext) {
      omit(() -> in.takeAny(phrases));
    }
    return isNext;
  }

  /// Puts a text in place of the tokens that `reader` consumes.
  void replace(Runnable reader, String text) {
    copy();
    reader.run();
    copied = in.index();
    if (!text.isEmpty()) {
      parts.add(new Statement.Words(text));
    }
  }

  <T extends Statement.Part> T add(Supplier<T> reader) {
    copy();
    T part = reader.get();
    parts.add(part);
    copied = in.index();
    return part;
  }

  private void copy() {
    if (copied < in.index()) {
      parts.add(new Statement.Words(in.textSince(copied)));
    }
    copied = in.index();
  }
}
