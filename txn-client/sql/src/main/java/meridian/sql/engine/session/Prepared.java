package meridian.sql.engine.session;

import java.util.List;
import java.util.Optional;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.bind.Variables;
import meridian.sql.engine.table.Schemas;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Statement;
import org.jspecify.annotations.Nullable;

/// A statement that one session has parsed. A query or a change keeps its plan until the
/// definitions or the search path change.
public final class Prepared {
  private record Plan(Schemas catalog, PreparedQuery query) {}

  final Request request;
  private List<Type<?>> parameterTypes;
  private Optional<List<Field>> fields = Optional.empty();
  private boolean isDescribed;
  private @Nullable Plan plan;

  Prepared(Request request, List<Type<?>> parameterTypes) {
    this.request = request;
    this.parameterTypes = parameterTypes;
  }

  public List<Type<?>> parameterTypes() {
    return parameterTypes;
  }

  /// Returns the columns of its result, unless it returns no rows.
  public Optional<List<Field>> fields() {
    return fields;
  }

  /// Fixes the types that the client is told. No later plan may have others.
  void describe(Optional<List<Field>> result, List<Type<?>> parameters) {
    fields = result;
    parameterTypes = parameters;
    isDescribed = true;
  }

  Optional<String> asOf() {
    return ((Request.Data) request).parsed().asOf();
  }

  @SuppressWarnings("ReferenceEquality")
  PreparedQuery plan(Planning context) {
    Schemas catalog = context.catalog();
    if (plan == null || plan.catalog() != catalog) {
      Statement statement = ((Request.Data) request).parsed().statement();
      var query = PreparedQuery.of(statement, parameterTypes, Variables.NONE, catalog, context);
      if (isDescribed && !query.result().equals(fields)) {
        throw SqlState.FEATURE_NOT_SUPPORTED.error("cached plan must not change result type");
      }
      plan = new Plan(catalog, query);
    }
    return plan.query();
  }
}
