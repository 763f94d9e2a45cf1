package meridian.sql.catalog;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// What the user has declared about an index, although it makes no difference to the entries.
///
/// @param method empty for `btree`
/// @param classes for each key, what follows it: an operator class, an order such as `DESC`, both
///   or an empty text; may be empty
/// @param included the places of the columns after INCLUDE. Every lookup reads the row anyway.
public record IndexDeclaration(String method, List<String> classes, List<Integer> included) {
  public static final IndexDeclaration NONE = new IndexDeclaration("", List.of());

  public IndexDeclaration {
    classes = classes.stream().allMatch(String::isEmpty) ? List.of() : List.copyOf(classes);
    included = List.copyOf(included);
  }

  public IndexDeclaration(String method, List<String> classes) {
    this(method, classes, List.of());
  }

  public IndexDeclaration including(List<Integer> places) {
    return new IndexDeclaration(method, classes, places);
  }

  public String operatorClass(int key) {
    return clauses(key).replaceFirst(" ?(DESC|NULLS).*", "");
  }

  public boolean isDescending(int key) {
    return clauses(key).contains("DESC");
  }

  public boolean hasNullsFirst(int key) {
    return clauses(key).endsWith("FIRST") || clauses(key).endsWith("DESC");
  }

  private String clauses(int key) {
    return key < classes.size() ? classes.get(key) : "";
  }

  /// The part of CREATE INDEX between the table's name and a condition.
  public String source(List<String> keys) {
    return (method.isEmpty() ? "(" : " USING " + method + " (") + keyList(keys) + ")";
  }

  /// Lists the texts of the keys, each with its operator class and its order.
  public String keyList(List<String> texts) {
    return IntStream.range(0, texts.size())
        .mapToObj(i -> (texts.get(i) + " " + clauses(i)).strip())
        .collect(Collectors.joining(", "));
  }
}
