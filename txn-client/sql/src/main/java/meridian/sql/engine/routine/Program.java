package meridian.sql.engine.routine;

import java.util.List;
import java.util.function.Consumer;
import meridian.sql.engine.catalog.Catalog;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Type;

/// A routine that has been compiled for one catalog.
///
/// @param variables the declared type of each slot. The arguments come first.
/// @param check binds what can be bound before the first call, for CREATE FUNCTION
record Program(
    Catalog catalog,
    boolean isVolatile,
    List<Type<?>> variables,
    Conversions conversions,
    Step body,
    Consumer<Context> check) {

  @SuppressWarnings("ReferenceEquality")
  boolean isFor(Catalog current) {
    return catalog == current;
  }
}
