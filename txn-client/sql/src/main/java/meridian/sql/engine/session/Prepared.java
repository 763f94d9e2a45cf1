package meridian.sql.engine.session;

import java.util.List;
import java.util.Optional;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.bind.Variables;
import meridian.sql.engine.table.Schemas;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import org.jspecify.annotations.Nullable;

/// A statement that one session has parsed. A query or a change keeps its plan until the
/// definitions or the search path change.
///
/// The session's definitions may be outdated when it first plans the statement. So the types of the
/// parameters and of the result follow the plan until the client has been told them.
public final class Prepared {
  /// The routine that an error names if a result has changed. It makes drivers prepare again.
  public static final String REVALIDATION = "RevalidateCachedQuery";

  private static final Source UNWRITTEN = new Source("", 0, 0);

  private record Plan(Schemas catalog, PreparedQuery query) {}

  final Request request;
  private final Source source;

  /// What the binder starts from, with `unknown` for a type that it infers.
  private List<Type<?>> declaredTypes;

  private List<Type<?>> parameterTypes;
  private Optional<List<Field>> fields = Optional.empty();
  private boolean areFieldsFixed;
  private @Nullable Plan plan;

  /// Creates a statement that is a part of another.
  Prepared(Request request, List<Type<?>> parameterTypes) {
    this(request, parameterTypes, UNWRITTEN);
  }

  Prepared(Request request, List<Type<?>> parameterTypes, Source source) {
    this.request = request;
    this.declaredTypes = parameterTypes;
    this.parameterTypes = parameterTypes;
    this.source = source;
  }

  public Source source() {
    return source;
  }

  public List<Type<?>> parameterTypes() {
    return parameterTypes;
  }

  /// Returns the columns of its result, unless it returns no rows.
  public Optional<List<Field>> fields() {
    return fields;
  }

  /// Whether its text has no statement.
  public boolean isEmpty() {
    return request instanceof Request.Empty;
  }

  /// Whether it is COPY FROM STDIN.
  public boolean awaitsData() {
    return request instanceof Request.CopyIn;
  }

  /// Whether its last plan names a table, directly or through a view.
  boolean uses(long table) {
    return plan != null && plan.query().uses(table);
  }

  long bytes() {
    return source.bytes();
  }

  /// Fixes the types that the client is told. No later plan may have others.
  void describe(Optional<List<Field>> result, List<Type<?>> parameters) {
    declaredTypes = parameters;
    parameterTypes = parameters;
    fixFields(result);
  }

  void fixFields(Optional<List<Field>> result) {
    fields = result;
    areFieldsFixed = true;
  }

  /// Fixes the columns that the statement has after `planning`, even if they have changed.
  void refixFields(Runnable planning) {
    Optional<List<Field>> told = fields;
    boolean wereFixed = areFieldsFixed;
    areFieldsFixed = false;
    try {
      planning.run();
      areFieldsFixed = true;
    } catch (RuntimeException failed) {
      plan = null;
      fields = told;
      areFieldsFixed = wereFixed;
      throw failed;
    }
  }

  /// Fails if the client expects other columns.
  private void checkFields(Optional<List<Field>> result) {
    if (areFieldsFixed && !result.equals(fields)) {
      throw SqlState.FEATURE_NOT_SUPPORTED
          .error("cached plan must not change result type")
          .with(SqlError.Part.ROUTINE, REVALIDATION);
    }
  }

  Optional<String> asOf() {
    return ((Request.Data) request).parsed().asOf();
  }

  @SuppressWarnings("ReferenceEquality")
  PreparedQuery plan(Planning context) {
    Schemas catalog = context.catalog();
    if (plan == null || plan.catalog() != catalog) {
      Statement statement = ((Request.Data) request).parsed().statement();
      var query = PreparedQuery.of(statement, declaredTypes, Variables.NONE, catalog, context);
      checkFields(query.result());
      fields = query.result();
      parameterTypes = query.parameterTypes();
      plan = new Plan(catalog, query);
    }
    return plan.query();
  }
}
