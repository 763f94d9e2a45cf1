package meridian.sql.catalog;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// What the user has declared about an index, although it makes no difference to the entries.
///
/// @param method empty for `btree`
/// @param classes the operator class of each column, or an empty text for the default; may be empty
public record IndexDeclaration(String method, List<String> classes) {
  public static final IndexDeclaration NONE = new IndexDeclaration("", List.of());

  public IndexDeclaration {
    classes = classes.stream().allMatch(String::isEmpty) ? List.of() : List.copyOf(classes);
  }

  public String operatorClass(int key) {
    return key < classes.size() ? classes.get(key) : "";
  }

  /// The part of CREATE INDEX between the table's name and a condition.
  public String source(List<String> keys) {
    return (method.isEmpty() ? "(" : " USING " + method + " (") + keyList(keys) + ")";
  }

  /// Lists the texts of the keys, each with its operator class.
  public String keyList(List<String> texts) {
    return IntStream.range(0, texts.size())
        .mapToObj(i -> (texts.get(i) + " " + operatorClass(i)).strip())
        .collect(Collectors.joining(", "));
  }
}
