package meridian.sql.catalog;

import java.util.List;

/// The definition of a view.
///
/// @param query the SQL text of its query
/// @param tables the numbers of the tables and views that it reads
/// @param comment the view's SQL comment; may be empty
/// @param declared one entry for each column, or none if no column is an enum
public record ViewDefinition(
    long number,
    String name,
    List<String> columns,
    String query,
    List<Long> tables,
    String comment,
    List<ColumnDeclaration> declared)
    implements Definition.Named {
  public ViewDefinition {
    columns = List.copyOf(columns);
    tables = List.copyOf(tables);
    declared = List.copyOf(declared);
  }

  public ViewDefinition named(String other, List<String> otherColumns) {
    return new ViewDefinition(number, other, otherColumns, query, tables, comment, declared);
  }

  public ViewDefinition reading(String otherQuery, List<Long> otherTables) {
    return new ViewDefinition(number, name, columns, otherQuery, otherTables, comment, declared);
  }

  public ViewDefinition commented(String text) {
    return new ViewDefinition(number, name, columns, query, tables, text, declared);
  }

  public ViewDefinition with(List<ColumnDeclaration> others) {
    return new ViewDefinition(number, name, columns, query, tables, comment, others);
  }
}
