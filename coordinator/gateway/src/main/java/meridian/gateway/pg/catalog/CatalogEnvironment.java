package meridian.gateway.pg.catalog;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import meridian.sql.bind.Environment;
import meridian.sql.h2.H2Environment;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.StatementText;
import meridian.sql.syntax.Token;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcResultSet;
import org.h2.message.DbException;

/// Gives a catalog query the tables that it names.
final class CatalogEnvironment extends H2Environment {
  private static final Map<String, String> VIEWS =
      Resources.entries("views.sql").stream()
          .map(entry -> entry.split("\\s+", 2))
          .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));

  /// The views whose rows depend on more than the definitions.
  private static final Set<String> UNSHARED =
      Token.words(
          "pg_user pg_sequences information_schema.table_privileges information_schema.role_table_grants");

  private final SessionLocal reader;
  private final CatalogContext context;

  CatalogEnvironment(SessionLocal reader, CatalogContext context) {
    super(reader, Profile.GATEWAY, Optional.of(context.values()), context.session()::searchPath);
    this.reader = reader;
    this.context = context;
  }

  @Override
  public Optional<Environment.Table> table(List<String> name) {
    String schema = name.size() > 1 ? name.get(name.size() - 2) : "pg_catalog";
    return SystemRelation.named((schema.equals("pg_catalog") ? "" : schema + ".") + name.getLast())
        .map(this::system)
        .or(
            () ->
                context
                    .names()
                    .find(ObjectNames.Category.RELATION, name)
                    .filter(row -> row.text("relkind").equals("S"))
                    .map(this::sequence));
  }

  private Environment.Table system(SystemRelation relation) {
    String name = relation.name();
    if (UNSHARED.contains(name)) {
      return install(relation, () -> view(relation), true);
    }
    if (VIEWS.containsKey(name)) {
      return install(relation, () -> context.contents().view(name, () -> view(relation)), false);
    }
    return new SessionRows(context.values())
        .of(name)
        .map(rows -> install(relation, () -> new Rows(rows.get()), true))
        .orElseGet(() -> install(relation, () -> context.contents().table(name), false));
  }

  private Environment.Table sequence(Row sequence) {
    var relation =
        SystemRelation.parse(
            "sequence_%1$d %1$d last_value:int8 log_cnt:int8=0 is_called:bool"
                .formatted(sequence.oid()));
    String query =
        "select coalesce(n, seqstart) as last_value, n is not null is_called from pg_sequence, pg_sequence_last_value(%1$d) n where seqrelid = %1$d"
            .formatted(sequence.oid());
    return install(relation, () -> select(relation, query), true);
  }

  private Rows view(SystemRelation relation) {
    return select(relation, Objects.requireNonNull(VIEWS.get(relation.name())));
  }

  private Rows select(SystemRelation relation, String text) {
    try {
      var query = CatalogQuery.prepare(context, StatementText.of(text, Profile.GATEWAY), List.of());
      var rows = new ArrayList<Row>();
      try (var result = (JdbcResultSet) query.execute()) {
        while (result.next()) {
          rows.add(new Row(relation));
          for (int i = 0; i < query.columns().size(); i++) {
            rows.getLast().set(query.columns().get(i).name(), result.getInternal(i + 1));
          }
        }
      }
      return new Rows(rows);
    } catch (SQLException failed) {
      throw DbException.convert(failed);
    }
  }

  private Environment.Table install(
      SystemRelation relation, Supplier<Rows> rows, boolean isDeferred) {
    if (reader.findLocalTempTable(relation.name()) == null) {
      reader.addLocalTempTable(new RowsTable(reader, relation, rows, isDeferred));
    }
    return new Environment.Table(
        Token.quoted(relation.name()),
        relation.columns().stream()
            .map(
                column -> {
                  boolean isDeclared = !column.name().equals("tableoid");
                  return new Environment.Column(
                      column.name(), column.type(), isDeclared, isDeclared, column.isKey());
                })
            .toList());
  }

  @Override
  public boolean isSystemCatalog() {
    return true;
  }
}
