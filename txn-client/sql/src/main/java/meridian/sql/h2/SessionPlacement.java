package meridian.sql.h2;

import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.model.RegionId;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition.Tablespace;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.h2.message.DbException;

/// A session's home tablespace, and the placement of the tables that it creates.
public final class SessionPlacement {
  private Supplier<Optional<RegionId>> region = Optional::empty;
  private String home = "";
  private String defaultTablespace = "";

  /// The clauses of the running schema change.
  private List<SchemaAction> actions = List.of();

  /// The home of the current run, once it has been needed. A run must read one copy throughout.
  private Optional<Long> resolved = Optional.empty();

  public void setRegion(Supplier<Optional<RegionId>> ofCoordinator) {
    region = ofCoordinator;
  }

  public void setHome(String tablespace) {
    home = tablespace;
  }

  public void setDefaultTablespace(String tablespace) {
    defaultTablespace = tablespace;
  }

  /// Returns the number of the home tablespace. By default, that is the oldest one that the
  /// coordinator's region leads.
  long home(Engine engine) {
    if (resolved.isEmpty()) {
      Optional<String> here = region.get().map(RegionId::name);
      resolved =
          Optional.of(
              new Tablespaces(engine.catalog())
                  .ready().stream()
                      .filter(
                          one ->
                              home.isEmpty()
                                  ? here.equals(Optional.of(one.regions().getFirst()))
                                  : one.name().equalsIgnoreCase(home))
                      .map(Tablespace::number)
                      .findFirst()
                      .orElse(Placement.DEFAULT_TABLESPACE));
      engine.afterRun(() -> resolved = Optional.empty());
    }
    return resolved.orElseThrow();
  }

  /// The SQL function `meridian_home`.
  public static String nameOfHome(Connection h2) {
    var session = (SessionLocal) ((JdbcConnection) h2).getSession();
    if (!(session.getDatabase().findSchema(Engine.SCHEMA) instanceof KvSchema schema)) {
      throw DbException.fromUser(
          "0A000",
          "meridian_home is not supported in a query of the system catalogs: call it separately");
    }
    Engine engine = schema.engine();
    return new Tablespaces(engine.catalog()).name(engine.placement().home(engine));
  }

  void beginChange(List<SchemaAction> clauses) {
    actions = clauses;
  }

  /// Returns the placement of a table that the running statement creates.
  Placement ofNewTable(Catalog catalog) {
    var tablespaces = new Tablespaces(catalog);
    List<SchemaAction> clauses =
        actions.stream().filter(SchemaAction.OnPlacement.class::isInstance).toList();
    if (clauses.size() > 1) {
      throw new SqlError("42P16", "a table takes only one placement: omit the others");
    }
    if (clauses.isEmpty()) {
      if (defaultTablespace.isEmpty()) {
        return Placement.inDefault();
      }
      if (actions.stream().anyMatch(SchemaAction.Materialize.class::isInstance)) {
        throw SqlError.unsupported(
            "a materialized view in a tablespace", "reset default_tablespace");
      }
      return Placement.Copies.in(tablespaces.number(defaultTablespace));
    }
    return switch ((SchemaAction.OnPlacement) clauses.getFirst()) {
      case SchemaAction.InTablespace(String name) -> Placement.Copies.in(tablespaces.number(name));
      case SchemaAction.Replicate() -> tablespaces.replicated();
      case SchemaAction.PlaceRows rows -> tablespaces.byColumn();
    };
  }
}
