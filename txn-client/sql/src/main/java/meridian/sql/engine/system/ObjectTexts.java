package meridian.sql.engine.system;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.catalog.View;
import meridian.sql.engine.deparse.Deparser;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.Domains;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.schema.Normalizer;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.FunctionTypes;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Prints views, functions, triggers and types, for the system catalogs and for dumps.
public record ObjectTexts(BoundCatalog catalog) {
  /// Returns the name of a relation, a type or a function with its schema.
  public String qualified(Definition definition) {
    QualifiedName name = catalog.names().of(definition);
    return Identifiers.quoteIdent(name.schema()) + "." + Identifiers.quoteIdent(name.name());
  }

  public String check(Definition.Domain domain, String stored, Style style) {
    return "CHECK (" + expression(stored, rows(domain), style) + ")";
  }

  Supplier<List<RecordType>> rows(Definition.Domain domain) {
    return () -> List.of(Domains.value(Domains.base(catalog, domain)));
  }

  Supplier<List<RecordType>> rows(TableDefinition table) {
    return () -> List.of(TableRules.row(catalog.description(table)));
  }

  Supplier<List<RecordType>> oldAndNew(TableDefinition table) {
    return () -> TableRules.oldAndNew(catalog.description(table));
  }

  /// Prints an expression over some rows. One that cannot be bound is printed as it is written.
  String expression(String stored, Supplier<List<RecordType>> rows, Style style) {
    Optional<String> text =
        style == Style.WRITTEN
            ? Optional.empty()
            : new Deparser(catalog).expression(stored, rows, style == Style.PRETTY);
    return text.orElseGet(() -> catalog.printer().expression(stored));
  }

  /// Prints the default of a parameter, which is stored without the casts of its literals.
  String parameterDefault(String sql, String typeText) {
    Type<?> type = catalog.typeOfText(typeText);
    Optional<Field> target =
        Optional.of(new Field("argument of DEFAULT", type))
            .filter(_ -> type.category() != Category.PSEUDO);
    try {
      String stored =
          new Normalizer(catalog, NeutralContext.INSTANCE)
              .expression(sql, List.of(), target)
              .stored();
      String text = expression(stored, List::of, Style.EXPLICIT);
      return text.equals("NULL") && target.isPresent() ? "NULL::" + shownType(typeText) : text;
    } catch (SqlError unbound) {
      return sql;
    }
  }

  public static Type<?> typeOf(Definition.Sequence sequence) {
    return switch (sequence.bits()) {
      case Short.SIZE -> IntegerType.INT2;
      case Integer.SIZE -> IntegerType.INT4;
      default -> IntegerType.INT8;
    };
  }

  /// Returns the default of a serial column.
  public String nextValue(Definition sequence) {
    return "nextval(" + Token.literal(catalog.printer().name(sequence)) + "::regclass)";
  }

  /// Returns a view's query as `pg_get_viewdef` does.
  String definition(ViewDefinition view, boolean isPretty) {
    return new Deparser(catalog).view(view, isPretty).orElseGet(() -> " " + query(view)) + ";";
  }

  /// Returns a view's query as the user has written it, except that it gives the columns their
  /// names.
  public String query(ViewDefinition view) {
    String query = catalog.printer().view(view);
    View bound = catalog.view(view);
    List<Field> fields =
        new Binder(bound.scope(), NeutralContext.INSTANCE, List.of()).query(bound.query()).fields();
    if (fields.stream().map(Field::name).toList().equals(view.columns())) {
      return query;
    }
    String names =
        view.columns().stream().map(Identifiers::quoteIdent).collect(Collectors.joining(", "));
    return "select %s from (%s) query (%1$s)".formatted(names, query);
  }

  /// Returns the source of a function with the present names of its types.
  public FunctionSource source(Definition.Routine function) {
    return function.source().mapTypes(this::shownType);
  }

  /// Returns the present name of a type in a signature or in a composite type.
  public String shownType(String stored) {
    if (FunctionTypes.isBuiltIn(stored)) {
      return stored;
    }
    Type<?> type = catalog.typeOfText(stored);
    return Oids.owner(catalog.stored(), type.oid())
        .map(own -> catalog.printer().name(own) + (type instanceof ArrayType ? "[]" : ""))
        .orElse(stored);
  }

  /// Returns the CREATE TRIGGER statement.
  public String trigger(Definition.Trigger trigger, Style style) {
    TableDefinition table = catalog.stored().table(trigger.table()).orElseThrow();
    return trigger
        .source()
        .mapCondition(stored -> expression(stored, oldAndNew(table), style))
        .sql(
            style == Style.EXPLICIT ? qualified(table) : catalog.printer().name(table),
            catalog.printer().name(catalog.stored().get(trigger.function())));
  }
}
