package meridian.sql.engine.types;

import java.util.List;
import java.util.Optional;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Tokens;
import org.jspecify.annotations.Nullable;

/// What functions and types can ask about the objects in the system catalogs. An answer is empty if
/// there is no such object.
public interface SystemObjects {
  /// The kinds of objects that can be named.
  enum Kind {
    RELATION(SqlState.UNDEFINED_TABLE),
    TYPE(SqlState.UNDEFINED_OBJECT),
    FUNCTION(SqlState.UNDEFINED_FUNCTION),
    /// A function, whose name is followed by the types of its parameters.
    SIGNATURE(SqlState.UNDEFINED_FUNCTION),
    SCHEMA(SqlState.INVALID_SCHEMA_NAME),
    ROLE(SqlState.UNDEFINED_OBJECT),
    COLLATION(SqlState.UNDEFINED_OBJECT),
    OPERATOR(SqlState.UNDEFINED_FUNCTION),
    OPERATOR_CLASS(SqlState.UNDEFINED_OBJECT);

    private final SqlState missing;

    Kind(SqlState missing) {
      this.missing = missing;
    }

    public SqlError undefined(String name) {
      return missing.error(
          "%s \"%s\" does not exist",
          this == SIGNATURE ? "function" : Ascii.toLowerCase(name()), name);
    }
  }

  /// The texts that the functions named `pg_get_...` return.
  enum Text {
    CONSTRAINT,
    INDEX,
    VIEW,
    RULE,
    TRIGGER,
    PARTITION_KEY,
    PARTITION_CONDITION,
    FUNCTION,
    ARGUMENTS,
    /// The arguments without their defaults.
    IDENTITY_ARGUMENTS,
    RESULT
  }

  /// Finds an object by its name as it would be written in a statement.
  Optional<Integer> find(Kind kind, String name, Context context);

  /// Returns the error for a name that [#find] has not found, which blames a missing schema first.
  default SqlError undefined(Kind kind, String name, Context context) {
    List<String> parts =
        switch (kind) {
          case SCHEMA, ROLE -> List.of(name);
          case TYPE, SIGNATURE -> new Tokens(Lexer.tokens(name)).dottedLabels();
          default -> Identifiers.parts(name);
        };
    if (parts.size() > 1) {
      String schema = parts.get(parts.size() - 2);
      if (find(Kind.SCHEMA, Identifiers.quoteIdent(schema), context).isEmpty()) {
        return Kind.SCHEMA.undefined(schema);
      }
    }
    return kind.undefined(name);
  }

  /// Returns the name of an object, with its schema unless the search path finds it.
  Optional<String> name(Kind kind, int oid, Context context);

  /// Whether the search path finds an object.
  Optional<Boolean> isVisible(Kind kind, int oid, Context context);

  /// Implements `format_type`.
  String formatType(int oid, @Nullable Integer modifier);

  Optional<String> text(Text text, int oid, boolean isPretty);

  /// Returns a key of an index, counted from 1.
  Optional<String> indexKey(int index, int key, boolean isPretty);

  /// Returns the default of a parameter of a routine, counted from 1.
  Optional<String> parameterDefault(int routine, int position);

  /// Returns the pretty text of a `pg_node_tree` in the catalogs.
  String pretty(String expression);

  /// Returns the flags of that key in `pg_index.indoption`.
  Optional<Integer> indexOptions(int index, int key);

  /// @param table the system table that lists the object; empty for any
  /// @param column 0 for the object itself
  Optional<String> comment(Optional<String> table, int oid, int column);

  /// Returns the qualified name of the sequence that a column owns.
  Optional<String> ownedSequence(int relation, String column);

  /// Returns a partition or a partitioned relation, and the relations above it. Any other has none.
  List<Integer> ancestors(int relation);

  /// Returns the numbers of the columns that can be assigned, unless no row of a relation can be
  /// deleted.
  Optional<List<Integer>> assignableColumns(int relation);

  /// Returns the number of the sequence that has an oid, or fails.
  long sequence(int oid);

  /// Returns the schemas of the search path that exist.
  List<String> currentSchemas(boolean includesImplicit);

  static SystemObjects of(Context context) {
    return SessionFacts.of(context).objects();
  }
}
