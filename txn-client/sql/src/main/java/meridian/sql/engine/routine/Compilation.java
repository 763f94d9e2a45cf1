package meridian.sql.engine.routine;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import meridian.sql.engine.catalog.Catalog;
import meridian.sql.engine.types.Collation;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.Type;

/// What the parts of one routine share while it is compiled.
final class Compilation {
  final Signature signature;
  final Catalog catalog;
  final Context context;
  private final boolean isVolatile;

  /// That of the arguments, which all variables take unless it is the default.
  private final Collation collation;

  private final List<Type<?>> types = new ArrayList<>();

  /// Whether a column hides a variable of the same name. Otherwise the name is ambiguous.
  boolean yieldsToColumns;

  /// The variables for the [Signature#parameters].
  final List<Variable> inputs = new ArrayList<>();

  /// The variables for the [Signature#outputs].
  final List<Variable> outputs = new ArrayList<>();

  Compilation(
      Signature signature,
      boolean isVolatile,
      Collation collation,
      Catalog catalog,
      Context context) {
    this.collation = collation;
    this.signature = signature;
    this.isVolatile = isVolatile;
    this.catalog = catalog;
    this.context = context;
  }

  Variable declare(Field field) {
    return declare(field, false, false);
  }

  Variable declare(Field field, boolean isConstant, boolean isNotNull) {
    types.add(field.type());
    return new Variable(
        types.size() - 1,
        collation == Collation.DEFAULT ? field : field.collated(collation),
        isConstant,
        isNotNull);
  }

  /// Declares the first variables, which receive the arguments, under the routine's name.
  Names arguments() {
    Names names = Names.outermost(signature.name());
    for (Field field : signature.isTrigger() ? TriggerSite.VARIABLES : signature.parameters()) {
      Variable variable = declare(field);
      inputs.add(variable);
      names = names.with(variable);
      names = signature.isTrigger() ? names : names.with("$" + types.size(), variable);
    }
    return names;
  }

  Sql sql(String text, Names names) {
    return new Sql(text, names, yieldsToColumns);
  }

  List<Type<?>> types() {
    return List.copyOf(types);
  }

  Program finish(Step body, Consumer<Context> check) {
    return new Program(catalog, isVolatile, types(), new Conversions(catalog), body, check);
  }
}
