package meridian.gateway.pg.command;

import java.lang.ref.WeakReference;
import java.sql.SQLException;
import java.util.List;
import java.util.OptionalInt;
import meridian.gateway.pg.catalog.PgCatalog;
import meridian.gateway.pg.dialect.Node;
import meridian.gateway.pg.dialect.SqlTree;
import meridian.gateway.pg.dialect.WrittenStatement;
import meridian.sql.syntax.StatementText;

/// A statement for the SQL engine, with what the gateway needs to know at each execution. It is
/// small, since a prepared statement keeps it: only a special statement reads its nodes again.
public final class EngineStatement {
  /// The memory of a node, without its text.
  public static final int NODE_BYTES = 100;

  private final StatementText text;
  private final OptionalInt charactersBefore;
  private final String tag;
  private final boolean isData;
  private final boolean isPlain;
  private final boolean onlyReads;
  private final boolean readsSettings;
  private final long bytes;
  private WeakReference<List<Node>> nodes;

  public EngineStatement(List<Node> nodes) throws SQLException {
    this.text = WrittenStatement.text(nodes);
    this.nodes = new WeakReference<>(nodes);
    this.charactersBefore =
        nodes instanceof WrittenStatement written
            ? OptionalInt.of(written.charactersBefore())
            : OptionalInt.empty();
    this.tag = PgCommandParser.tag(nodes);
    this.isData = nodes.getFirst().isAny(PgCommandParser.DATA_STATEMENTS);
    this.isPlain = isData && !PgCatalog.mayBeQueried(nodes) && !names(nodes, "setval");
    this.onlyReads =
        tag.equals("SELECT")
            && !names(nodes, "pg_notify")
            && !SqlTree.any(
                nodes, (level, i) -> i == 0 && level.getFirst().isAny(PgCommandParser.CHANGES));
    this.readsSettings = names(nodes, "current_setting");
    this.bytes = bytes(nodes);
  }

  private static boolean names(List<Node> nodes, String name) {
    return SqlTree.any(nodes, (level, i) -> level.get(i).isName(name));
  }

  private static long bytes(List<Node> nodes) {
    long sum = 0;
    for (Node node : nodes) {
      sum += NODE_BYTES + node.text().length() + bytes(node.children());
    }
    return sum;
  }

  /// The memory that the statement takes while it is planned.
  public long bytes() {
    return bytes + text.sql().length();
  }

  public StatementText text() {
    return text;
  }

  public List<Node> nodes() throws SQLException {
    List<Node> known = nodes.get();
    if (known == null) {
      known = new WrittenStatement(SqlTree.nodes(text), text, 0);
      nodes = new WeakReference<>(known);
    }
    return known;
  }

  /// @param verb a keyword in upper case
  public boolean startsWith(String verb) {
    return text.verb().equals(verb);
  }

  /// The command tag, without a row count.
  public String tag() {
    return tag;
  }

  /// Whether it only reads or changes rows. Its tag then ends with a row count.
  public boolean isData() {
    return isData;
  }

  public boolean isDescribable() {
    return isData || startsWith("EXPLAIN");
  }

  /// Whether the engine runs it as it is, under any schema. Otherwise it may read the system
  /// catalogs, or call a function that the gateway implements.
  public boolean isPlain() {
    return isPlain;
  }

  public boolean onlyReads() {
    return onlyReads;
  }

  /// Whether it calls `current_setting`.
  public boolean readsSettings() {
    return readsSettings;
  }

  /// Converts an offset in the statement to a position in the client's message, in characters from
  /// 1. Returns empty if the gateway has composed the statement.
  public OptionalInt position(int offset) {
    String sql = text.sql();
    return charactersBefore.isEmpty()
        ? charactersBefore
        : OptionalInt.of(
            charactersBefore.getAsInt()
                + sql.codePointCount(0, Math.min(offset, sql.length()))
                + 1);
  }
}
