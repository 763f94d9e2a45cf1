package meridian.frameworks;

import static org.hibernate.query.sqm.produce.function.FunctionParameterType.INTEGER;
import static org.hibernate.query.sqm.produce.function.FunctionParameterType.NUMERIC;
import static org.hibernate.query.sqm.produce.function.FunctionParameterType.STRING;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.hibernate.boot.model.FunctionContributions;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.function.TimestampaddFunction;
import org.hibernate.dialect.function.json.JsonArrayFunction;
import org.hibernate.metamodel.model.domain.ReturnableType;
import org.hibernate.query.common.TemporalUnit;
import org.hibernate.query.sqm.function.AbstractSqmFunctionDescriptor;
import org.hibernate.query.sqm.function.NamedSqmFunctionDescriptor;
import org.hibernate.query.sqm.function.SqmFunctionRegistry;
import org.hibernate.query.sqm.produce.function.internal.PatternRenderer;
import org.hibernate.sql.ast.SqlAstNodeRenderingMode;
import org.hibernate.sql.ast.SqlAstTranslator;
import org.hibernate.sql.ast.spi.SqlAppender;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.DurationUnit;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.JsonNullBehavior;
import org.hibernate.type.BasicType;
import org.hibernate.type.SqlTypes;
import org.hibernate.type.StandardBasicTypes;
import org.hibernate.type.descriptor.jdbc.JdbcType;
import org.hibernate.type.spi.TypeConfiguration;

/// Replaces the HQL functions whose translation for H2 has other results than PostgreSQL.
final class HibernateFunctions {
  /// The SQL interval that [TimestampAdd] multiplies to add a fractional amount of each unit.
  /// Seconds are omitted because Hibernate already handles fractional seconds.
  private static final Map<TemporalUnit, String> INTERVALS =
      Map.of(
          TemporalUnit.YEAR, "12 month",
          TemporalUnit.QUARTER, "3 month",
          TemporalUnit.MONTH, "1 month",
          TemporalUnit.WEEK, "7 day",
          TemporalUnit.DAY, "1 day",
          TemporalUnit.HOUR, "1 hour",
          TemporalUnit.MINUTE, "1 minute");

  private HibernateFunctions() {}

  static void register(Dialect dialect, FunctionContributions functions) {
    SqmFunctionRegistry registry = functions.getFunctionRegistry();
    TypeConfiguration types = functions.getTypeConfiguration();
    BasicType<String> text = types.getBasicTypeRegistry().resolve(StandardBasicTypes.STRING);
    // Replace `insert`, because H2's INSERT function ignores NULL and empty arguments. Hibernate
    // also translates `overlay` to `insert`.
    registry
        .patternDescriptorBuilder(
            "insert",
            "(substring(?1 from 1 for cast(?2 as integer)-1)||?4"
                + "||substring(?1 from cast(?2 as integer)+cast(?3 as integer)))")
        .setInvariantType(text)
        .setExactArgumentCount(4)
        .setParameterTypes(STRING, INTEGER, INTEGER, STRING)
        .register();
    registry.register("format", new HibernateFormat(types));
    registry.register("timestampadd", new TimestampAdd(dialect, types));
    registry.register("json_array", new JsonArray(types));
    // Cast to binary first: RAWTOHEX of a string would give its UTF-16 code units.
    registry
        .patternDescriptorBuilder("hex", "rawtohex(cast(?1 as varbinary))")
        .setInvariantType(text)
        .setExactArgumentCount(1)
        .register();
    // Use the native hyperbolic functions. Hibernate's emulation overflows to NaN, and negates a
    // negative literal as `--`, a SQL comment.
    for (String name : List.of("sinh", "cosh", "tanh")) {
      registry
          .namedDescriptorBuilder(name)
          .setInvariantType(types.getBasicTypeRegistry().resolve(StandardBasicTypes.DOUBLE))
          .setExactArgumentCount(1)
          .setParameterTypes(NUMERIC)
          .register();
    }
    for (String name :
        List.of("day_of_week", "day_of_month", "day_of_year", "dayname", "monthname")) {
      registry.register(name, new LocalField(name, existing(registry, name)));
    }
  }

  private static AbstractSqmFunctionDescriptor existing(SqmFunctionRegistry registry, String name) {
    return (AbstractSqmFunctionDescriptor)
        Objects.requireNonNull(registry.findFunctionDescriptor(name));
  }

  /// Extracts a field of an instant in the session's time zone, as `day` and `extract` do, instead
  /// of at the value's own offset.
  private static final class LocalField extends NamedSqmFunctionDescriptor {
    LocalField(String name, AbstractSqmFunctionDescriptor ofH2) {
      super(
          name,
          true,
          ofH2.getArgumentsValidator(),
          ofH2.getReturnTypeResolver(),
          ofH2.getArgumentTypeResolver());
    }

    @Override
    public void render(
        SqlAppender sql,
        List<? extends SqlAstNode> arguments,
        ReturnableType<?> type,
        SqlAstTranslator<?> translator) {
      var value = (Expression) arguments.getFirst();
      sql.appendSql(getName() + "((");
      value.accept(translator);
      sql.appendSql(HibernateFormat.hasZone(value) ? ") at local)" : "))");
    }
  }

  /// Adds a fractional amount such as `1.5 day` by multiplying an interval, because `DATEADD`
  /// rounds its amount.
  private static final class TimestampAdd extends TimestampaddFunction {
    TimestampAdd(Dialect dialect, TypeConfiguration types) {
      super(
          dialect,
          types,
          SqlAstNodeRenderingMode.DEFAULT,
          SqlAstNodeRenderingMode.NO_PLAIN_PARAMETER,
          SqlAstNodeRenderingMode.NO_PLAIN_PARAMETER);
    }

    @Override
    public void render(
        SqlAppender sql,
        List<? extends SqlAstNode> arguments,
        ReturnableType<?> type,
        SqlAstTranslator<?> translator) {
      TemporalUnit unit = ((DurationUnit) arguments.getFirst()).getUnit();
      JdbcType amount = jdbcType(arguments.get(1));
      if (!INTERVALS.containsKey(unit) || !(amount.isFloat() || amount.isDecimal())) {
        super.render(sql, arguments, type, translator);
        return;
      }
      String sum = "?3+(?2)*interval '" + INTERVALS.get(unit) + "'";
      boolean isDate = jdbcType(arguments.getLast()).getDdlTypeCode() == SqlTypes.DATE;
      new PatternRenderer(
              isDate ? "cast(" + sum + " as date)" : "(" + sum + ")",
              SqlAstNodeRenderingMode.NO_PLAIN_PARAMETER)
          .render(sql, arguments, translator);
    }

    private static JdbcType jdbcType(SqlAstNode value) {
      return ((Expression) value).getExpressionType().getSingleJdbcMapping().getJdbcType();
    }
  }

  /// A `json_array` that keeps NULL elements unless the query specifies `absent on null`.
  private static final class JsonArray extends JsonArrayFunction {
    JsonArray(TypeConfiguration types) {
      super(types);
    }

    @Override
    public void render(
        SqlAppender sql,
        List<? extends SqlAstNode> arguments,
        ReturnableType<?> type,
        SqlAstTranslator<?> translator) {
      var all = new ArrayList<SqlAstNode>(arguments);
      if (!all.isEmpty() && !(all.getLast() instanceof JsonNullBehavior)) {
        all.add(JsonNullBehavior.NULL);
      }
      super.render(sql, all, type, translator);
    }
  }
}
