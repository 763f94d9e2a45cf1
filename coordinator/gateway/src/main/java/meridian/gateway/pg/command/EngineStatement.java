package meridian.gateway.pg.command;

import java.sql.SQLException;
import java.util.List;
import java.util.OptionalInt;
import meridian.gateway.pg.catalog.PgCatalog;
import meridian.gateway.pg.dialect.WrittenStatement;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlTree;
import meridian.sql.syntax.StatementText;
import meridian.sql.syntax.WeakCache;

/// A statement for the SQL engine, with what the gateway needs to know at each execution. It is
/// small, since a prepared statement keeps it: only a special statement reads its nodes again.
///
/// @param charactersBefore those of the client's message; empty if the gateway has composed it
/// @param tag the command tag, without a row count
/// @param isData whether it only reads or changes rows. Its tag then ends with a row count
/// @param isPlain whether the engine runs it as it is, under any schema. Otherwise it may read the
///   system catalogs, or call a function that the gateway implements
/// @param readsSettings whether it calls `current_setting`
/// @param bytes the memory that it takes while it is planned
public record EngineStatement(
    StatementText text,
    OptionalInt charactersBefore,
    String tag,
    boolean isData,
    boolean isPlain,
    boolean onlyReads,
    boolean readsSettings,
    long bytes,
    WeakCache<List<Node>> tree) {
  /// The memory of a node, without its text.
  public static final int NODE_BYTES = 100;

  public static EngineStatement of(List<Node> nodes) throws SQLException {
    StatementText text = WrittenStatement.text(nodes);
    String tag = PgCommandParser.tag(nodes);
    boolean isData = nodes.getFirst().isAny(PgCommandParser.DATA_STATEMENTS);
    boolean hasChange =
        SqlTree.any(nodes, (level, i) -> i == 0 && level.getFirst().isAny(PgCommandParser.CHANGES));
    return new EngineStatement(
        text,
        nodes instanceof WrittenStatement written
            ? OptionalInt.of(written.charactersBefore())
            : OptionalInt.empty(),
        tag,
        isData,
        isData && !PgCatalog.mayBeQueried(nodes) && !names(nodes, "setval"),
        tag.equals("SELECT") && !hasChange && !names(nodes, "pg_notify"),
        names(nodes, "current_setting"),
        bytes(nodes) + text.sql().length(),
        new WeakCache<>(nodes));
  }

  private static boolean names(List<Node> nodes, String name) {
    return SqlTree.anyNode(nodes, node -> node.isName(name));
  }

  private static long bytes(List<Node> nodes) {
    long sum = 0;
    for (Node node : nodes) {
      sum += NODE_BYTES + node.text().length() + bytes(node.children());
    }
    return sum;
  }

  public List<Node> nodes() throws SQLException {
    return tree.get(() -> new WrittenStatement(WrittenStatement.nodes(text), text, 0));
  }

  /// @param verb a keyword in upper case
  public boolean startsWith(String verb) {
    return text.verb().equals(verb);
  }

  public boolean isDescribable() {
    return isData || startsWith("EXPLAIN");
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
