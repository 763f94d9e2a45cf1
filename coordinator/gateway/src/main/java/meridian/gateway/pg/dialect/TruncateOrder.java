package meridian.gateway.pg.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.SearchPath;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementText;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Orders the tables of a TRUNCATE so that referencing tables come first. The SQL engine truncates
/// one table at a time, and refuses a table that rows still reference.
public final class TruncateOrder {
  private final Catalog catalog;
  private final Set<Long> visited = new HashSet<>();
  private final List<TableDefinition> ordered = new ArrayList<>();

  private TruncateOrder(Catalog catalog) {
    this.catalog = catalog;
  }

  /// The statements of a TRUNCATE, and the numbers of the tables that they empty.
  public record Steps(String sql, Set<Long> tables) {}

  /// Translates a TRUNCATE, with referencing tables first. Includes the tables that CASCADE
  /// implies.
  public static Steps translate(StatementText statement, SearchPath path) throws SQLException {
    var in = new Tokens(statement.tokens(), Profile.GATEWAY);
    return SqlError.checked(statement.sql(), () -> translate(in, path));
  }

  private static Steps translate(Tokens in, SearchPath path) {
    Catalog catalog = path.catalog();
    var order = new TruncateOrder(catalog);
    var listed = new HashSet<Long>();
    in.expectAny("TRUNCATE TABLE", "TRUNCATE");
    do {
      in.take("ONLY");
      List<String> name = in.dottedLabels();
      if (!(catalog.named(path.relation(name)).orElse(null) instanceof TableDefinition table)) {
        throw new SqlError("42P01", "table \"" + name.getLast() + "\" does not exist");
      }
      listed.add(table.number());
      order.visit(table);
    } while (in.take(","));
    boolean restarts = in.takeAny("RESTART IDENTITY", "CONTINUE IDENTITY").startsWith("RESTART");
    boolean cascades = in.takeAny("CASCADE", "RESTRICT").equals("CASCADE");
    in.expectEnd();
    order.ordered.removeIf(table -> !cascades && !listed.contains(table.number()));
    return new Steps(
        String.join("; ", order.statements(restarts)),
        order.ordered.stream().map(TableDefinition::number).collect(Collectors.toSet()));
  }

  private List<String> statements(boolean restarts) {
    var statements = new ArrayList<String>();
    ordered.forEach(table -> statements.add("truncate table public." + Token.quoted(table.name())));
    if (restarts) {
      ordered.forEach(table -> statements.addAll(newSequences(table)));
    }
    return statements;
  }

  /// Returns statements that give a table's identity columns new sequences. Unlike restarting a
  /// sequence, this invalidates the values that other connections have reserved.
  private List<String> newSequences(TableDefinition table) {
    var statements = new ArrayList<String>();
    for (ColumnDefinition column : table.columns()) {
      catalog.all(Definition.Sequence.class).stream()
          .filter(one -> column.declared().ownedSequences().contains(one.number()))
          .forEach(
              one ->
                  statements.add("alter sequence public." + Token.quoted(one.name()) + " restart"));
      if (column.filling()
          instanceof ColumnDefinition.Filling.Identity(long number, boolean isAlways)) {
        var old = (Definition.Sequence) catalog.get(number);
        statements.add(
            "alter table public.%s alter column %s %s generated %s as identity"
                    .formatted(
                        Token.quoted(table.name()),
                        Token.quoted(column.name()),
                        column.type(),
                        isAlways ? "always" : "by default")
                + " (start with %s increment by %s minvalue %s maxvalue %s)"
                    .formatted(old.first(), old.step(), old.least(), old.most())
                + (column.comment().isEmpty()
                    ? ""
                    : " comment " + Token.literal(column.comment())));
      }
    }
    return statements;
  }

  private void visit(TableDefinition table) {
    if (!visited.add(table.number())) {
      return;
    }
    for (TableDefinition other : catalog.all(TableDefinition.class)) {
      if (other.parents().contains(table.number())) {
        visit(other);
      }
    }
    ordered.add(table);
  }
}
