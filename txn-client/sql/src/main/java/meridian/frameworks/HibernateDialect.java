package meridian.frameworks;

import jakarta.persistence.TemporalType;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.hibernate.boot.model.FunctionContributions;
import org.hibernate.boot.model.TypeContributions;
import org.hibernate.dialect.DatabaseVersion;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.H2Dialect;
import org.hibernate.dialect.aggregate.AggregateSupport;
import org.hibernate.dialect.aggregate.H2AggregateSupport;
import org.hibernate.engine.jdbc.dialect.spi.DialectResolutionInfo;
import org.hibernate.engine.jdbc.dialect.spi.DialectResolver;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.exception.spi.ViolatedConstraintNameExtractor;
import org.hibernate.metamodel.mapping.EntityMappingType;
import org.hibernate.metamodel.mapping.SqlTypedMapping;
import org.hibernate.metamodel.spi.RuntimeModelCreationContext;
import org.hibernate.persister.entity.mutation.EntityMutationTarget;
import org.hibernate.query.common.TemporalUnit;
import org.hibernate.query.sqm.mutation.internal.inline.InlineMutationStrategy;
import org.hibernate.query.sqm.mutation.spi.SqmMultiTableMutationStrategy;
import org.hibernate.service.ServiceRegistry;
import org.hibernate.sql.ast.SqlAstTranslator;
import org.hibernate.sql.ast.SqlAstTranslatorFactory;
import org.hibernate.sql.ast.spi.StandardSqlAstTranslatorFactory;
import org.hibernate.sql.ast.tree.Statement;
import org.hibernate.sql.exec.spi.JdbcOperation;
import org.hibernate.sql.model.MutationOperation;
import org.hibernate.sql.model.internal.OptionalTableUpdate;
import org.hibernate.type.SqlTypes;
import org.hibernate.type.descriptor.jdbc.SmallIntJdbcType;
import org.hibernate.type.descriptor.jdbc.VarcharJdbcType;
import org.hibernate.type.descriptor.jdbc.spi.JdbcTypeRegistry;
import org.hibernate.type.spi.TypeConfiguration;
import org.jspecify.annotations.Nullable;

/// H2's dialect without the types and temporary tables that Meridian lacks.
public final class HibernateDialect extends H2Dialect {
  /// Of the H2 that parses the statements; the connection reports Meridian's.
  private static final DatabaseVersion VERSION = DatabaseVersion.make(2, 5, 252);

  /// Finds the name in "unique constraint NAME on TABLE(COLUMNS)", or the kind if it has no name.
  private static final Pattern DUPLICATE =
      Pattern.compile("(?:(?:unique constraint|primary key) (?!on ))?(.+?) on ");

  public HibernateDialect() {
    super(VERSION);
  }

  /// The seconds include their fraction already, which H2's pattern would add again.
  @Override
  @SuppressWarnings("deprecation") // the overridden method takes this type
  public String extractPattern(TemporalUnit unit) {
    return unit == TemporalUnit.SECOND ? "extract(second from ?2)" : super.extractPattern(unit);
  }

  /// `DATEDIFF` would count the boundaries between two times, and ignore their offsets.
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
      // PostgreSQL is no model here: Hibernate returns 0 for timestamps, and drops whole years.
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

  /// On PostgreSQL both binary types are BYTEA, so a mapping need not say which a column has.
  @Override
  public boolean equivalentTypes(int first, int second) {
    return super.equivalentTypes(varying(first), varying(second));
  }

  private static int varying(int type) {
    return type == SqlTypes.BINARY ? SqlTypes.VARBINARY : type;
  }

  @Override
  protected int getMaximumArraySize() {
    return HibernateTranslator.NO_LIMIT;
  }

  @Override
  protected int getMaximumSeriesSize() {
    return HibernateTranslator.NO_LIMIT;
  }

  /// Writes upserts and changes of secondary tables, for which H2's dialect has its own translator.
  @Override
  public MutationOperation createOptionalTableUpdateOperation(
      EntityMutationTarget target, OptionalTableUpdate update, SessionFactoryImplementor factory) {
    return new HibernateTranslator<>(factory, update).createMergeOperation(update);
  }

  /// The message of a duplicate key differs from H2's.
  @Override
  public ViolatedConstraintNameExtractor getViolatedConstraintNameExtractor() {
    ViolatedConstraintNameExtractor ofH2 = super.getViolatedConstraintNameExtractor();
    return error -> {
      String name = ofH2.extractConstraintName(error);
      if (name == null) {
        return null;
      }
      Matcher duplicate = DUPLICATE.matcher(name);
      return duplicate.lookingAt() ? duplicate.group(1) : name;
    };
  }

  /// To truncate the tables, Hibernate then drops the foreign keys and adds them again.
  @Override
  public boolean canDisableConstraints() {
    return false;
  }

  @Override
  public @Nullable String getDisableConstraintsStatement() {
    return null;
  }

  @Override
  public @Nullable String getEnableConstraintsStatement() {
    return null;
  }

  /// Tables have no row identifier, so an UPDATE or DELETE with a join matches rows by their keys.
  @Override
  public @Nullable String rowId(String name) {
    return null;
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

  /// The checks of a JSON embeddable read its fields, and do not pass through the translator.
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
      return "Meridian".equals(info.getDatabaseName()) ? new HibernateDialect() : null;
    }
  }

  /// The names that the metadata reports, so that schema validation finds what it created.
  @Override
  protected String columnType(int sqlTypeCode) {
    return switch (sqlTypeCode) {
      case SqlTypes.TINYINT -> "smallint";
      case SqlTypes.BLOB -> "binary varying";
      case SqlTypes.CLOB, SqlTypes.NCLOB -> "character varying";
      default -> super.columnType(sqlTypeCode);
    };
  }

  @Override
  public void contributeTypes(TypeContributions types, ServiceRegistry services) {
    super.contributeTypes(types, services);
    JdbcTypeRegistry registry = types.getTypeConfiguration().getJdbcTypeRegistry();
    registry.addDescriptor(SqlTypes.ENUM, VarcharJdbcType.INSTANCE);
    registry.addDescriptor(SqlTypes.ORDINAL_ENUM, SmallIntJdbcType.INSTANCE);
  }

  @Override
  public boolean supportsStandardArrays() {
    return false;
  }

  @Override
  public SqmMultiTableMutationStrategy getFallbackSqmMutationStrategy(
      EntityMappingType entity, RuntimeModelCreationContext context) {
    return new InlineMutationStrategy(this);
  }
}
