package meridian.sql.lower;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import meridian.sql.syntax.Token;

/// A statement for H2.
///
/// @param sql the text, with parameters written as `?1`, `?2` and so on
/// @param parameters for each of H2's parameters, the number of its [Sql.Parameter]
public record H2Text(String sql, List<Integer> parameters) {
  public static H2Text plain(String sql) {
    return new H2Text(sql, List.of());
  }

  public static H2Text of(Sql tree) {
    var out = new StringBuilder();
    var numbers = new LinkedHashMap<Integer, Integer>();
    print(tree, out, numbers);
    return new H2Text(out.toString(), List.copyOf(numbers.keySet()));
  }

  private static void print(Sql tree, StringBuilder out, Map<Integer, Integer> numbers) {
    switch (tree) {
      case Sql.Text text -> out.append(text.text());
      case Sql.Declaration declaration -> out.append(declaration.text());
      case Sql.Parameter parameter ->
          out.append('?')
              .append(numbers.computeIfAbsent(parameter.number(), any -> numbers.size() + 1));
      case Sql.Column column -> {
        String alias = column.source().alias();
        out.append(alias.isEmpty() ? "" : Token.quoted(alias) + ".")
            .append(Token.quoted(column.name()));
      }
      case Sql.Node node -> {
        // Print `a + b + c ...` without recursion, and in one pair of parentheses.
        var chain = new ArrayList<Sql>(List.of(node));
        while (node.trait().isChain()
            && chain.getLast().parts().getFirst().trait() == node.trait()) {
          chain.add(chain.getLast().parts().getFirst());
        }
        out.append(node.trait().isChain() ? "(" : "");
        int printed = 0;
        for (Sql link : chain.reversed()) {
          for (int i = printed; i < link.parts().size(); i++) {
            print(link.parts().get(i), out, numbers);
          }
          printed = 1;
        }
        out.append(node.trait().isChain() ? ")" : "");
      }
    }
  }
}
