package meridian.sql.engine.deparse;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.schema.Normalizer;
import meridian.sql.engine.schema.StoredQuery;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.PseudoType;
import meridian.sql.engine.types.RecordType;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementParser;

/// Prints stored texts as PostgreSQL does. A result is empty if the text has a rare form that is
/// not implemented, or cannot be bound.
public record Deparser(BoundCatalog catalog) {
  /// Returns the query of a view, without a semicolon.
  public Optional<String> view(ViewDefinition view, boolean isPretty) {
    return attempt(
        view.query(),
        () -> {
          StoredQuery stored = StoredQuery.parse(view.query());
          var subject = new Subject(catalog, stored.sql(), stored.relations());
          Query query = stored.tree();
          var _ = subject.binder.query(query);
          return keepingMeaning(
              subject,
              () -> {
                String text =
                    written(
                        new QueryText(subject, view.columns(), true).of(query, new Namespace()),
                        isPretty);
                requireSameColumns(view, text);
                return text;
              });
        });
  }

  /// A dump restores the printed text, so it must give the columns of the view.
  private void requireSameColumns(ViewDefinition view, String text) {
    List<Field> fields = new Normalizer(catalog, NeutralContext.INSTANCE).query(text).fields();
    if (!fields.equals(catalog.view(view).rowType().fields().orElseThrow())) {
      throw new Unprintable("a text with other columns");
    }
  }

  /// Returns a condition or a key over some rows. Its columns are qualified if there are several. A
  /// row without a name holds the value of a domain.
  public Optional<String> expression(
      String stored, Supplier<List<RecordType>> read, boolean isPretty) {
    return attempt(
        stored,
        () -> {
          var subject = new Subject(catalog, stored, Map.of());
          Expr expression = StatementParser.expression(stored);
          List<RecordType> rows = read.get();
          if (subject.binder.expression(expression, rows).type().equals(PseudoType.UNKNOWN)) {
            throw new Unprintable("a literal without a type");
          }
          // The binder numbers the columns through all rows.
          int id = 0;
          for (RecordType row : rows) {
            var range = new Range(rows.size() > 1 ? row.name() : "");
            List<String> columns = row.fields().orElseThrow().stream().map(Field::name).toList();
            range.setColumns(columns, columns);
            for (int i = 0; i < columns.size(); i++) {
              subject.places.put(
                  id++,
                  new Range.Place(
                      range, row.equals(RecordType.RECORD) ? Range.Place.DOMAIN_VALUE : i));
            }
          }
          var text = new ExpressionText(subject, new Namespace());
          return keepingMeaning(subject, () -> written(text.hidden(expression), isPretty));
        });
  }

  /// The user's own text, which replaces an unprintable one, does not name the schema of `citext`.
  /// PostgreSQL would restore its comparisons as ones that respect case.
  private static String keepingMeaning(Subject subject, Supplier<String> printing) {
    try {
      return printing.get();
    } catch (Unprintable | SqlError failure) {
      throw subject.usesHiddenExtension() ? new Irreplaceable() : failure;
    }
  }

  private static final class Irreplaceable extends RuntimeException {}

  private static String written(Piece text, boolean isPretty) {
    var out = new Layout(isPretty);
    text.write(out);
    return out.toString();
  }

  private static Optional<String> attempt(String stored, Supplier<String> printing) {
    try {
      return Optional.of(stored).filter(StoredSql::isCurrent).map(_ -> printing.get());
    } catch (Unprintable | SqlError _) {
      return Optional.empty();
    } catch (Irreplaceable _) {
      throw SqlError.unsupported(
          "printing this comparison of citext while its schema is not in the search path",
          "add that schema to search_path, or dump the database with the SQL shell");
    }
  }
}
