package meridian.sql.engine.define;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Temporary;
import meridian.sql.engine.schema.DefaultNames;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Checks the names of new objects, and chooses those that a statement omits as PostgreSQL does.
record Naming(Draft draft) {
  private static final Set<String> SYSTEM_COLUMNS =
      Token.words("tableoid xmin cmin xmax cmax ctid");

  /// The names that mean something in the stored format.
  private static final Pattern RESERVED = Pattern.compile(".*(#\\d+|\\$query)|implied#.*");

  /// Returns the full name of a new object.
  QualifiedName created(List<String> written) {
    List<String> name = draft.names().local(written);
    String schema =
        name.size() == 2
            ? name.getFirst()
            : draft.names().searchPath().stream()
                .filter(one -> one.equals(Temporary.SCHEMA) || draft.names().hasSchema(one))
                .findFirst()
                .orElseThrow(
                    () ->
                        SqlState.INVALID_SCHEMA_NAME.error(
                            "no schema has been selected to create in"));
    return in(schema, name.getLast());
  }

  /// The temporary schema is created with its first object.
  QualifiedName in(String written, String name) {
    String schema = Temporary.resolved(written);
    draft.lookup().requireSchema(schema);
    if (!draft.names().hasSchema(schema)) {
      draft.put(new Definition.Schema(Temporary.first(draft.stored().database()), schema));
    }
    var full = new QualifiedName(schema, storable(name));
    if (!draft.stored().qualified(full.stored()).equals(full)) {
      throw SqlError.unsupported(
          "the name " + Token.quoted(name) + ", which begins with that of a schema,",
          "leave out the dot");
    }
    return full;
  }

  static String storable(String name) {
    if (RESERVED.matcher(name).matches() || SchemaChangeGuards.isGuard(name)) {
      throw SqlError.unsupported("the name " + Token.quoted(name), "choose another");
    }
    return name;
  }

  static boolean isSystemColumn(String name) {
    return SYSTEM_COLUMNS.contains(name);
  }

  /// Returns whether no relation has a name. Otherwise it fails, or with IF NOT EXISTS, notes that.
  boolean isFree(QualifiedName name, boolean ifNotExists) {
    boolean isFree = !hasRelation(name.schema(), name.name());
    if (!isFree) {
      draft.failUnless(
          ifNotExists,
          SqlState.DUPLICATE_TABLE.error("relation \"%s\" already exists", name.name()));
    }
    return isFree;
  }

  void requireFreeRelation(QualifiedName name) {
    var _ = isFree(name, false);
  }

  void requireFreeType(QualifiedName name) {
    if (draft.names().type(name).isPresent()) {
      throw SqlState.DUPLICATE_OBJECT.error("type \"%s\" already exists", name.name());
    }
  }

  void requireFreeConstraint(TableDefinition table, String name) {
    if (Lookup.findConstraint(table, storable(name)).isPresent()) {
      throw SqlState.DUPLICATE_OBJECT.error(
          "constraint \"%s\" for relation \"%s\" already exists", name, table.name());
    }
  }

  static void requireDistinctColumns(List<String> names) {
    var seen = new HashSet<String>();
    for (String name : names) {
      if (!seen.add(name)) {
        throw SqlState.DUPLICATE_COLUMN.error("column \"%s\" specified more than once", name);
      }
    }
  }

  /// Chooses the name of an index or a sequence.
  String relation(QualifiedName owner, List<String> columns, String label) {
    return choose(owner.name(), columns, label, name -> hasRelation(owner.schema(), name));
  }

  /// Chooses the name of a check or a foreign key.
  String constraint(QualifiedName owner, List<String> columns, String label) {
    return choose(owner.name(), columns, label, constraintsIn(owner.schema())::contains);
  }

  /// Chooses the name that a key shares with its index.
  String key(QualifiedName owner, List<String> columns, String label) {
    Set<String> constraints = constraintsIn(owner.schema());
    return choose(
        owner.name(),
        columns,
        label,
        name -> constraints.contains(name) || hasRelation(owner.schema(), name));
  }

  private boolean hasRelation(String schema, String name) {
    var full = new QualifiedName(schema, name);
    return draft.names().relation(full).isPresent()
        || draft.names().type(full).orElse(null) instanceof Definition.CompositeType;
  }

  private Set<String> constraintsIn(String schema) {
    var names = new HashSet<String>();
    for (Definition one : draft.stored().definitions().values()) {
      if (one instanceof TableDefinition table && draft.names().of(table).schema().equals(schema)) {
        table.constraints().forEach(constraint -> names.add(Names.of(constraint)));
      } else if (one instanceof Definition.Domain domain
          && draft.names().of(domain).schema().equals(schema)) {
        domain.checks().forEach(check -> names.add(check.name()));
      }
    }
    return names;
  }

  private static String choose(
      String owner, List<String> columns, String label, Predicate<String> isTaken) {
    String middle = String.join("_", numbered(columns));
    String name = DefaultNames.joined(owner, middle, label);
    for (int suffix = 1; isTaken.test(name); suffix++) {
      name = DefaultNames.joined(owner, middle, label + suffix);
    }
    return name;
  }

  /// Tells the columns of an index apart, such as two that are both called `expr`.
  private static Set<String> numbered(List<String> columns) {
    var distinct = new LinkedHashSet<String>();
    for (String column : columns) {
      String name = column;
      for (int suffix = 1; !distinct.add(name); suffix++) {
        name = column + suffix;
      }
    }
    return distinct;
  }
}
