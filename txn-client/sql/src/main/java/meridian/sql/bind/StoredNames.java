package meridian.sql.bind;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.TypeName;

/// Resolves the names of a statement, given as their dotted parts, to those under which H2 knows
/// the objects.
public interface StoredNames {
  /// An enum's stored name, and its labels in order.
  record EnumLabels(String name, List<String> labels) {}

  /// The existing schemas of the search path.
  List<String> schemas();

  /// Resolves a table, a view or a sequence. The result names nothing if there is none.
  String relation(List<String> name);

  /// Whether a relation has a name in exactly this letter case.
  boolean hasExactly(List<String> name);

  String index(List<String> name);

  /// @throws SqlError if the schema does not exist
  String created(List<String> name);

  /// Resolves a new name in the schema of another object, unless the name is qualified.
  String sibling(String stored, List<String> name);

  /// Returns the stored name of a table's constraint, or else a name that no constraint has.
  String constraint(String table, String name);

  String newConstraint(String table, String name);

  /// Chooses a name for an index, as PostgreSQL does.
  String newIndex(String table, List<String> keys);

  Optional<EnumLabels> enumType(List<String> name);

  /// The stored name of an identity column's sequence, and whether the column refuses other values.
  record Identity(String sequence, boolean isAlways) {}

  Optional<Identity> identity(List<String> table, String column);

  /// Whether a column's default is the next value of a sequence whose stored name passes a test.
  boolean drawsFrom(List<String> table, String column, Predicate<String> sequence);

  /// A domain's stored name, its base type as written, and its default in H2's syntax.
  record Domain(String name, String source, Optional<String> initial) {
    TypeName base() {
      return TypeName.builtIn(source);
    }
  }

  Optional<Domain> domain(List<String> name);

  /// Whether a relation is a view that can give other rows each time that it is read.
  boolean isVolatileView(List<String> name);

  /// A user's function.
  ///
  /// @param mayWrite whether a call may change rows
  record Function(String signature, FunctionSource source, boolean mayWrite) {}

  /// Whether a view, or a default or a check of a table, calls a user's function that is, or is
  /// not, volatile.
  boolean calls(List<String> relation, boolean isVolatile);

  boolean hasTriggers(List<String> table);

  /// Returns the functions that a name can mean.
  List<Function> functions(List<String> name);

  Optional<Function> function(String signature);
}
