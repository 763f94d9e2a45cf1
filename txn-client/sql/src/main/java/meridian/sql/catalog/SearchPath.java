package meridian.sql.catalog;

import java.util.List;

/// Lists of the schemas in which an unqualified name is looked for.
public final class SearchPath {
  public static final List<String> DEFAULT = List.of(QualifiedName.DEFAULT_SCHEMA);

  private SearchPath() {}
}
