package meridian.sql.catalog;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.sql.syntax.SqlError;

/// Resolves names, given as their dotted parts, to the stored names of a catalog.
///
/// @param schemas the schemas in which to look for an unqualified name; they need not exist
/// @param database tests whether a name may qualify a schema
public record SearchPath(
    Catalog catalog, List<String> schemas, LetterCase letterCase, Predicate<String> database) {
  /// How the name of a relation matches one that differs only in letter case.
  public enum LetterCase {
    IGNORED,
    REQUIRED
  }

  public static final List<String> DEFAULT = List.of(QualifiedName.DEFAULT_SCHEMA);

  public static final Predicate<String> ANY_DATABASE = name -> true;

  public SearchPath(Catalog catalog, List<String> schemas) {
    this(catalog, schemas, LetterCase.IGNORED, ANY_DATABASE);
  }

  public SearchPath in(Catalog other) {
    return new SearchPath(other, schemas, letterCase, database);
  }

  public List<String> existing() {
    return schemas.stream().flatMap(name -> catalog.schema(name).stream()).distinct().toList();
  }

  /// Returns the stored name of a table, view, sequence or index. If there is none, it returns a
  /// name that no relation has.
  public String relation(List<String> name) {
    List<String> candidates = candidates(name);
    if (letterCase == LetterCase.REQUIRED) {
      return exact(candidates).orElseGet(() -> unused(candidates.getFirst()));
    }
    return candidates.size() == 1
        ? candidates.getFirst()
        : candidates.stream()
            .filter(catalog::hasRelation)
            .findFirst()
            .orElse(candidates.getFirst());
  }

  /// Whether a relation has a name in exactly this letter case.
  public boolean hasExactly(List<String> name) {
    return exact(candidates(name)).isPresent();
  }

  private Optional<String> exact(List<String> candidates) {
    return candidates.stream()
        .filter(
            name ->
                catalog.named(name).map(Definition.Named::name).equals(Optional.of(name))
                    || catalog
                        .tableWithIndex(name)
                        .flatMap(table -> table.indexNamed(name))
                        .map(IndexDefinition::name)
                        .equals(Optional.of(name)))
        .findFirst();
  }

  private String unused(String stored) {
    return catalog.hasRelation(stored) || catalog.userType(stored).isPresent()
        ? unused(stored + " ")
        : stored;
  }

  public Optional<Definition.UserType> userType(List<String> name) {
    return candidates(name).stream().flatMap(one -> catalog.userType(one).stream()).findFirst();
  }

  /// Returns the stored name for a new object, unless its schema does not exist.
  public Optional<String> created(List<String> name) {
    return searched(name).stream()
        .flatMap(schema -> catalog.schema(schema).stream())
        .findFirst()
        .map(schema -> new QualifiedName(schema, name.getLast()).stored());
  }

  /// The stored names that a name can stand for, in the order of the search.
  public List<String> candidates(List<String> name) {
    return searched(name).stream().map(schema -> candidate(schema, name.getLast())).toList();
  }

  private String candidate(String schema, String name) {
    String stored = new QualifiedName(schema, name).stored();
    // Without a schema a, `a.b` must not find the object "a.b" of the default schema.
    return catalog.schema(schema).isEmpty() ? unused(stored) : stored;
  }

  /// Refuses a name that is qualified with another database.
  public void requireLocal(List<String> name) {
    if (name.size() > 2 && !database.test(name.getFirst())) {
      throw SqlError.unsupported(
          "the cross-database reference " + String.join(".", name),
          "connect to the database " + name.getFirst());
    }
  }

  /// The schemas in which a name is looked for.
  public List<String> searched(List<String> name) {
    requireLocal(name);
    if (name.size() > 1) {
      return List.of(name.get(name.size() - 2));
    }
    List<String> existing = existing();
    return existing.isEmpty() ? schemas : existing;
  }
}
