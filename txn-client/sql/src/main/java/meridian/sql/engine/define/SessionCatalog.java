package meridian.sql.engine.define;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.catalog.View;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.system.SystemCatalog;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.engine.table.Schemas;
import meridian.sql.engine.types.SystemObjects;
import meridian.sql.engine.types.Type;
import meridian.sql.engine.upgrade.Upgrade;

/// The catalog of a session, whose tables are those of the key-value store.
public final class SessionCatalog implements Schemas {
  private final BoundCatalog bound;
  private final SystemCatalog visible;

  private SessionCatalog(BoundCatalog bound) {
    this.bound = bound;
    this.visible = new SystemCatalog(bound, bound);
  }

  /// @param searchPath the schemas in which to look for an unqualified name; they need not exist
  public static SessionCatalog of(Catalog stored, List<String> searchPath) {
    return of(stored, Map.of(), searchPath, _ -> false);
  }

  /// @param isOwnDatabase tests whether a name may qualify a schema
  public static SessionCatalog of(
      Catalog stored,
      Map<Long, Definition> temporary,
      List<String> searchPath,
      Predicate<String> isOwnDatabase) {
    return new SessionCatalog(
        new BoundCatalog(
            new Names(
                TemporaryDefinitions.merged(new Upgrade(stored).catalog(), temporary),
                searchPath,
                isOwnDatabase),
            new StoredObjects()));
  }

  public BoundCatalog bound() {
    return bound;
  }

  @Override
  public Catalog stored() {
    return bound.stored();
  }

  @Override
  public KeyValueTable table(long number) {
    return (KeyValueTable) bound.table((TableDefinition) stored().get(number));
  }

  @Override
  public Optional<Type<?>> type(List<String> name) {
    return visible.type(bound.names().local(name));
  }

  @Override
  public Optional<Table> table(List<String> name) {
    return visible.table(bound.names().local(name));
  }

  @Override
  public Optional<View> view(List<String> name) {
    return visible.view(bound.names().local(name));
  }

  @Override
  public int relationOid(Type<?> rowType) {
    return visible.relationOid(rowType);
  }

  @Override
  public Optional<Integer> tableOid(Type<?> rowType) {
    return visible.tableOid(rowType);
  }

  @Override
  public Optional<Overload> partitionOid(Type<?> rowType) {
    return visible.partitionOid(rowType);
  }

  @Override
  public SystemObjects objects() {
    return visible.objects();
  }

  @Override
  public List<Overload> functions(List<String> name) {
    return visible.functions(bound.names().local(name));
  }

  @Override
  public List<String> local(List<String> name) {
    return bound.names().local(name);
  }

  @Override
  public boolean hasSchema(String name) {
    return visible.hasSchema(name);
  }

  @Override
  public boolean searches(String schema) {
    return visible.searches(schema);
  }

  @Override
  public String printed(String expression) {
    return bound.printer().expression(expression);
  }
}
