package meridian.sql.engine.schema;

import java.util.Comparator;
import java.util.List;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.StoredSql;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.StatementParser;
import org.jspecify.annotations.Nullable;

/// Binds domains.
public final class Domains {
  private Domains() {}

  static Type<?> bind(BoundCatalog catalog, Definition.Domain domain) {
    Field base = base(catalog, domain);
    int oid = Oids.ofType(domain);
    List<DomainType.Check> checks =
        domain.checks().stream()
            .sorted(Comparator.comparing(Definition.Domain.Check::name))
            .map(check -> new DomainType.Check(check.name(), condition(catalog, domain, check)))
            .toList();
    return new DomainType<>(
        oid,
        oid + 1,
        catalog.names().of(domain).name(),
        base.type(),
        base.modifier(),
        base.collation(),
        !domain.isNullable(),
        checks);
  }

  public static Field base(BoundCatalog catalog, Definition.Domain domain) {
    return domain.types().isEmpty()
        ? base(domain)
        : new Field("", catalog.typeOfText(domain.source()));
  }

  /// Returns the base type of a domain, which must be built in.
  public static Field base(Definition.Domain domain) {
    return ColumnTypes.of(domain.type(), domain.source());
  }

  /// Returns the row that a check reads, whose one column is `value`. As in PostgreSQL, it has the
  /// collation of the base type, and not that of the domain.
  public static RecordType value(Field base) {
    return RecordType.of(List.of(new Field("value", base.type(), base.modifier())));
  }

  /// A check that cannot be bound refuses each new value, so that the stored ones stay readable.
  private static DomainType.Condition condition(
      BoundCatalog catalog, Definition.Domain domain, Definition.Domain.Check check) {
    String sql = check.condition().sql();
    if (!StoredSql.isCurrent(sql)) {
      return (_, _) -> {
        throw BoundCatalog.untranslated("the domain " + domain.name(), "use another domain");
      };
    }
    Field base = base(catalog, domain);
    Binder binder = catalog.storedBinder();
    Scalar condition =
        binder.assigned(
            binder.expression(StatementParser.expression(sql), List.of(value(base))),
            TableRules.CONDITION);
    var compiled = new RowExpression(condition, List.of(base));
    return (value, context) ->
        Boolean.FALSE.equals(compiled.evaluate(new @Nullable Object[] {value}, context));
  }
}
