package meridian.sql.catalog;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// What the user has declared about an index beyond the form of its entries, and its status.
///
/// @param method empty for `btree`
/// @param classes for each key, what follows it: a COLLATE clause, an operator class and an order
///   such as `DESC`, each of which is optional; may be empty
/// @param included the places of the columns after INCLUDE. The entries do not hold them.
public record IndexDeclaration(
    String method, List<String> classes, List<Integer> included, Status status) {
  /// What has happened to an index. The names are stored.
  public enum Status {
    INDEPENDENT,
    /// It is a partition's part of an equivalent index of the parent, which is not that of a key.
    ATTACHED,
    /// It is a partition's part of a primary key or a unique constraint of the parent.
    ATTACHED_TO_KEY,
    /// Like [#ATTACHED_TO_KEY], for a key that was created for that purpose.
    CREATED_FOR_KEY,
    /// CREATE INDEX CONCURRENTLY has failed. It has no entries, and writers ignore it.
    ABANDONED
  }

  private static final Pattern COLLATION = Pattern.compile("^COLLATE (\\S+) ?");

  public static final IndexDeclaration NONE = new IndexDeclaration("", List.of());

  public IndexDeclaration {
    classes = classes.stream().allMatch(String::isEmpty) ? List.of() : List.copyOf(classes);
    included = List.copyOf(included);
  }

  public IndexDeclaration(String method, List<String> classes) {
    this(method, classes, List.of());
  }

  public IndexDeclaration(String method, List<String> classes, List<Integer> included) {
    this(method, classes, included, Status.INDEPENDENT);
  }

  public IndexDeclaration including(List<Integer> places) {
    return new IndexDeclaration(method, classes, places, status);
  }

  /// Returns the name in the COLLATE clause of a key.
  public Optional<String> collation(int key) {
    return COLLATION
        .matcher(clauses(key))
        .results()
        .map(one -> one.group(1).replace("\"", ""))
        .findFirst();
  }

  public String operatorClass(int key) {
    return COLLATION.matcher(clauses(key)).replaceFirst("").replaceFirst(" ?(DESC|NULLS).*", "");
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
