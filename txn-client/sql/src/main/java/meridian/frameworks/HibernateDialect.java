package meridian.frameworks;

import jakarta.persistence.TemporalType;
import org.hibernate.Version;
import org.hibernate.boot.model.FunctionContributions;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.aggregate.AggregateSupport;
import org.hibernate.dialect.aggregate.H2AggregateSupport;
import org.hibernate.engine.jdbc.dialect.spi.DialectResolutionInfo;
import org.hibernate.engine.jdbc.dialect.spi.DialectResolver;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.mapping.SqlTypedMapping;
import org.hibernate.persister.entity.mutation.EntityMutationTarget;
import org.hibernate.query.common.TemporalUnit;
import org.hibernate.sql.ast.SqlAstTranslator;
import org.hibernate.sql.ast.SqlAstTranslatorFactory;
import org.hibernate.sql.ast.spi.StandardSqlAstTranslatorFactory;
import org.hibernate.sql.ast.tree.Statement;
import org.hibernate.sql.exec.spi.JdbcOperation;
import org.hibernate.sql.model.MutationOperation;
import org.hibernate.sql.model.internal.OptionalTableUpdate;
import org.hibernate.type.spi.TypeConfiguration;
import org.jspecify.annotations.Nullable;

/// The dialect for Hibernate 7, which also adapts functions and the translation of queries.
public final class HibernateDialect extends HibernateBaseDialect {
  public HibernateDialect() {}

  /// Keeps `FOR UPDATE` in a query with an outer join. Hibernate 7.4 would otherwise lock the rows
  /// with a second query, which fails for an entity with a JSON embeddable.
  @Override
  @SuppressWarnings("deprecation") // Hibernate's translator still asks this method
  public boolean supportsOuterJoinForUpdate() {
    return true;
  }

  /// Uses a plain EXTRACT for seconds. Its result already includes the fraction, which the H2
  /// dialect's pattern would add again.
  @Override
  @SuppressWarnings("deprecation") // the overridden method takes this type
  public String extractPattern(TemporalUnit unit) {
    return unit == TemporalUnit.SECOND ? "extract(second from ?2)" : super.extractPattern(unit);
  }

  /// Returns the SQL pattern for the difference of two times. It avoids `DATEDIFF` for weeks and
  /// smaller units, because that counts the unit boundaries crossed and ignores time zone offsets.
  @Override
  @SuppressWarnings("deprecation") // the overridden method takes these types
  public String timestampdiffPattern(
      @Nullable TemporalUnit unit, TemporalType from, TemporalType to) {
    if (unit == null) {
      return "(?3-?2)";
    }
    boolean ofDates = from == TemporalType.DATE && to == TemporalType.DATE;
    if (ofDates && unit == TemporalUnit.YEAR) {
      return "((cast(to_char(?3,'YYYYMMDD') as integer)-cast(to_char(?2,'YYYYMMDD') as integer))/10000)";
    }
    String days =
        ofDates ? "cast(cast(?3 as date)-cast(?2 as date) as bigint)" : "extract(day from ?3-?2)";
    return switch (unit) {
      // Use the H2 dialect's pattern: the PostgreSQL dialect's returns 0 for timestamps and drops
      // whole years.
      case YEAR, QUARTER, MONTH -> super.timestampdiffPattern(unit, from, to);
      case WEEK, DAY -> "(" + days + TemporalUnit.DAY.conversionFactor(unit, this) + ")";
      default ->
          ofDates
              ? "(" + days + TemporalUnit.DAY.conversionFactor(unit, this) + ")"
              : "(extract(epoch from ?3-?2)"
                  + TemporalUnit.EPOCH.conversionFactor(unit, this)
                  + ")";
    };
  }

  @Override
  public void initializeFunctionRegistry(FunctionContributions functions) {
    super.initializeFunctionRegistry(functions);
    HibernateFunctions.register(this, functions);
  }

  @Override
  protected int getMaximumArraySize() {
    return HibernateTranslator.NO_LIMIT;
  }

  @Override
  protected int getMaximumSeriesSize() {
    return HibernateTranslator.NO_LIMIT;
  }

  /// Uses [HibernateTranslator] for upserts and for updates of secondary tables, where the H2
  /// dialect would use its own translator.
  @Override
  public MutationOperation createOptionalTableUpdateOperation(
      EntityMutationTarget target, OptionalTableUpdate update, SessionFactoryImplementor factory) {
    return new HibernateTranslator<>(factory, update).createMergeOperation(update);
  }

  @Override
  public SqlAstTranslatorFactory getSqlAstTranslatorFactory() {
    return new StandardSqlAstTranslatorFactory() {
      @Override
      protected <T extends JdbcOperation> SqlAstTranslator<T> buildTranslator(
          SessionFactoryImplementor factory, Statement statement) {
        return new HibernateTranslator<>(factory, statement);
      }
    };
  }

  /// Applies [HibernateTranslator#withJsonStrings] to the SQL that reads a field of a JSON
  /// embeddable. Hibernate also uses that SQL in CHECK constraints, which do not pass through the
  /// translator.
  @Override
  public AggregateSupport getAggregateSupport() {
    return new H2AggregateSupport() {
      @Override
      public String aggregateComponentCustomReadExpression(
          String template,
          String placeholder,
          String parent,
          String field,
          int parentType,
          SqlTypedMapping column,
          TypeConfiguration types) {
        return HibernateTranslator.withJsonStrings(
            super.aggregateComponentCustomReadExpression(
                template, placeholder, parent, field, parentType, column, types));
      }
    };
  }

  /// Chooses this dialect by the name of the product.
  public static final class Resolver implements DialectResolver {
    private static final long serialVersionUID = 1;

    public Resolver() {}

    @Override
    public @Nullable Dialect resolveDialect(DialectResolutionInfo info) {
      if (!"Meridian".equals(info.getDatabaseName())) {
        return null;
      }
      return Version.getVersionString().startsWith("6.")
          ? new HibernateBaseDialect()
          : new HibernateDialect();
    }
  }
}
