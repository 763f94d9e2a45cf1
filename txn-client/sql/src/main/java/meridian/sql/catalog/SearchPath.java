package meridian.sql.catalog;

import java.util.List;
import java.util.Optional;

/// Resolves names, given as their dotted parts, to the stored names of a catalog.
///
/// @param schemas the schemas in which to look for an unqualified name; they need not exist
public record SearchPath(Catalog catalog, List<String> schemas) {
  public static final List<String> DEFAULT = List.of(QualifiedName.DEFAULT_SCHEMA);

  public List<String> existing() {
    return schemas.stream().flatMap(name -> catalog.schema(name).stream()).distinct().toList();
  }

  /// Returns the stored name of a table, view, sequence or index. If there is none, it returns a
  /// name that no relation has.
  public String relation(List<String> name) {
    List<String> candidates = candidates(name);
    return candidates.size() == 1
        ? candidates.getFirst()
        : candidates.stream()
            .filter(catalog::hasRelation)
            .findFirst()
            .orElse(candidates.getFirst());
  }

  public Optional<Definition.EnumType> enumType(List<String> name) {
    return candidates(name).stream().flatMap(one -> catalog.enumType(one).stream()).findFirst();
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
    while (catalog.schema(schema).isEmpty()
        && (catalog.hasRelation(stored) || catalog.enumType(stored).isPresent())) {
      stored += " ";
    }
    return stored;
  }

  private List<String> searched(List<String> name) {
    if (name.size() > 1) {
      return List.of(name.get(name.size() - 2));
    }
    List<String> existing = existing();
    return existing.isEmpty() ? schemas : existing;
  }
}
