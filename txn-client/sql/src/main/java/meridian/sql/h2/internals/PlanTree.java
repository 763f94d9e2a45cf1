package meridian.sql.h2.internals;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.h2.command.Prepared;
import org.h2.command.query.Query;
import org.h2.command.query.TableValueConstructor;
import org.h2.constraint.Constraint;
import org.h2.constraint.ConstraintCheck;
import org.h2.expression.Expression;
import org.h2.expression.Parameter;
import org.h2.expression.ValueExpression;
import org.h2.expression.aggregate.Aggregate;
import org.h2.mode.ModeFunction;
import org.h2.result.SortOrder;
import org.h2.table.Column;
import org.h2.table.DataChangeDeltaTable;
import org.h2.table.Table;
import org.h2.table.TableFilter;
import org.jspecify.annotations.Nullable;

/// Traverses the queries, table references and expressions within a prepared statement. H2's own
/// visitors skip some nodes, such as join conditions and windows, so this class uses reflection.
public final class PlanTree {
  public static final H2Field<List<List<Expression>>> ROWS =
      H2Field.of(TableValueConstructor.class, "rows");
  public static final H2Field<SortOrder> SORT = H2Field.of(Query.class, "sort");
  private static final H2Field<Prepared> CHANGE =
      H2Field.of(DataChangeDeltaTable.class, "statement");

  /// Fields that lead to an enclosing query, to data, or to expressions that are never prepared.
  private static final Set<String> SKIPPED =
      Set.of(
          "select parentSelect columnResolver outerResolvers commonJoinColumnsFilter fullCondition groupData outerQueryScope command sqlTokens parameters valueSet distinctExpressions"
              .split(" "));

  /// The fields to traverse in each class; none if the class is not a plan node.
  private static final ClassValue<List<H2Field<Object>>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<H2Field<Object>> computeValue(Class<?> type) {
          var fields = new ArrayList<H2Field<Object>>();
          for (Class<?> owner = type; isPart(owner); owner = owner.getSuperclass()) {
            for (Field field : owner.getDeclaredFields()) {
              if (!Modifier.isStatic(field.getModifiers())
                  && !field.isSynthetic()
                  && !field.getType().isPrimitive()
                  && !SKIPPED.contains(field.getName())) {
                fields.add(H2Field.of(owner, field.getName()));
              }
            }
          }
          return List.copyOf(fields);
        }
      };

  private PlanTree() {}

  private static boolean isPart(Class<?> type) {
    String name = type.getName();
    return !type.isEnum()
        && type != ValueExpression.class
        && type != Parameter.class
        && (type == TableFilter.class
            || type == MappedExpression.class
            || Aggregate.class.isAssignableFrom(type)
            || ModeFunction.class.isAssignableFrom(type)
            || name.startsWith("org.h2.expression.")
            || name.startsWith("org.h2.command."));
  }

  /// The statement whose RETURNING supplies the rows.
  public static Prepared change(DataChangeDeltaTable table) {
    return CHANGE.get(table);
  }

  /// Returns an expression's direct operands, including constants and parameters.
  public static List<Expression> operands(Expression expression) {
    return FIELDS.get(expression.getClass()).stream()
        .flatMap(field -> field.find(expression).stream())
        .<Object>flatMap(
            value ->
                switch (value) {
                  case Collection<?> several -> several.stream();
                  case Object[] several -> Arrays.stream(several);
                  default -> Stream.of(value);
                })
        .filter(Expression.class::isInstance)
        .map(Expression.class::cast)
        .toList();
  }

  /// Replaces an expression wherever it is a direct operand of a plan node.
  public static void replace(Object node, Expression old, Expression next) {
    for (H2Field<Object> field : FIELDS.get(node.getClass())) {
      field.find(node).ifPresent(value -> field.set(node, replaced(value, old, next)));
    }
  }

  @SuppressWarnings("unchecked") // only an expression is replaced, by one of a subclass
  private static @Nullable Object replaced(
      @Nullable Object value, Expression old, Expression next) {
    List<?> several =
        value instanceof Object[] array
            ? Arrays.asList(array)
            : value instanceof ArrayList<?> list ? list : List.of();
    if (!several.isEmpty()) {
      ((List<Object>) several).replaceAll(one -> replaced(one, old, next));
    }
    return old.equals(value) ? next : value;
  }

  /// Returns the nodes of a table's checks, defaults and generated columns.
  public static List<Object> ofDefinition(Table table) {
    var roots = new ArrayList<Expression>();
    for (Column column : table.getColumns()) {
      Optional.ofNullable(column.getDefaultExpression()).ifPresent(roots::add);
    }
    for (Constraint constraint : table.getConstraints()) {
      if (constraint instanceof ConstraintCheck check) {
        roots.add(check.getExpression());
      }
    }
    return parts(roots);
  }

  /// Returns the nodes of a kind, without those behind table references.
  public static <T> Stream<T> all(Class<T> kind, Object root) {
    return parts(root).stream().filter(kind::isInstance).map(kind::cast);
  }

  public static List<Object> parts(Object root) {
    return parts(root, table -> List.of());
  }

  /// Returns each plan node once, parents before children.
  ///
  /// @param source returns the statements that supply the rows of a table reference
  public static List<Object> parts(Object root, Function<TableFilter, List<?>> source) {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    var parts = new ArrayList<Object>();
    var pending = new ArrayDeque<Object>(List.of(root));
    while (!pending.isEmpty()) {
      Object next = pending.remove();
      Collection<?> within = List.of();
      if (next instanceof Collection<?> several) {
        within = several;
      } else if (next instanceof Object[] several) {
        within = Arrays.asList(several);
      } else if (!FIELDS.get(next.getClass()).isEmpty() && seen.add(next)) {
        parts.add(next);
        var values =
            new ArrayList<Object>(next instanceof TableFilter f ? source.apply(f) : List.of());
        FIELDS.get(next.getClass()).forEach(field -> field.find(next).ifPresent(values::add));
        within = values;
      }
      for (Object one : within) {
        if (one != null) {
          pending.add(one);
        }
      }
    }
    return parts;
  }
}
