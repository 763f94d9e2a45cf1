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
import meridian.sql.h2.internals.H2Internals;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;
import org.h2.message.DbException;

/// A session's home tablespace, and the placement of the tables that it creates.
public final class SessionPlacement {
  private Supplier<Optional<RegionId>> nearestRegion = Optional::empty;
  private Supplier<Optional<RegionId>> firstRegion = Optional::empty;
  private String home = "";
  private String defaultTablespace = "";

  /// The clauses of the running schema change.
  private List<SchemaAction> actions = List.of();

  /// The home of the current run, once it has been needed. A run must read one copy throughout.
  private Optional<Long> resolved = Optional.empty();

  /// The result of `meridian_home` in the current run, which may call it for each row.
  private Optional<String> ofNewRows = Optional.empty();

  /// Sets the regions of the nearest connected coordinator, and of the first listed one.
  public void setRegions(Supplier<Optional<RegionId>> nearest, Supplier<Optional<RegionId>> first) {
    nearestRegion = nearest;
    firstRegion = first;
  }

  public void setHome(String tablespace) {
    home = tablespace;
  }

  public void setDefaultTablespace(String tablespace) {
    defaultTablespace = tablespace;
  }

  boolean namesDefaultTablespace() {
    return defaultTablespace.equalsIgnoreCase(Tablespace.DEFAULT_NAME);
  }

  /// Returns the number of the tablespace whose copies the session reads. It follows a failover.
  long home(Engine engine) {
    if (resolved.isEmpty()) {
      resolved = Optional.of(homeIn(nearestRegion.get(), new Tablespaces(engine.catalog())));
      engine.afterRun(() -> resolved = Optional.empty());
    }
    return resolved.orElseThrow();
  }

  /// Returns the chosen tablespace, or else the oldest one that a region leads.
  private long homeIn(Optional<RegionId> region, Tablespaces tablespaces) {
    Optional<String> here = region.map(RegionId::name);
    return tablespaces.ready().stream()
        .filter(
            one ->
                home.isEmpty()
                    ? here.equals(Optional.of(one.regions().getFirst()))
                    : one.name().equalsIgnoreCase(home))
        .map(Tablespace::number)
        .findFirst()
        .orElse(Placement.DEFAULT_TABLESPACE);
  }

  /// The SQL function `meridian_home`.
  public static String nameOfHome(Connection h2) {
    var session = H2Internals.session(h2);
    if (!(session.getDatabase().findSchema(Engine.SCHEMA) instanceof KvSchema schema)) {
      throw DbException.fromUser(
          "0A000",
          "meridian_home is not supported in a query of the system catalogs: call it separately");
    }
    return schema.engine().placement().homeOfNewRows(schema.engine());
  }

  /// Ignores a failover, which would otherwise store new rows in another region.
  private String homeOfNewRows(Engine engine) {
    if (ofNewRows.isEmpty()) {
      var tablespaces = new Tablespaces(engine.catalog());
      Optional<RegionId> region = firstRegion.get();
      if (home.isEmpty() && region.isEmpty() && !tablespaces.ready().isEmpty()) {
        throw DbException.fromUser(
            "55000",
            "the session's home is unknown, since its first coordinator has not answered: set meridian.home");
      }
      long number = homeIn(region, tablespaces);
      if (number == Placement.DEFAULT_TABLESPACE) {
        engine.noteCatalogRead(); // the region may have got a tablespace since
      }
      ofNewRows = Optional.of(tablespaces.name(number));
      engine.afterRun(() -> ofNewRows = Optional.empty());
    }
    return ofNewRows.orElseThrow();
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
      if (defaultTablespace.isEmpty() || namesDefaultTablespace()) {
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
