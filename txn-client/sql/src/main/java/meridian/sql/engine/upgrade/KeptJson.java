package meridian.sql.engine.upgrade;

import java.util.List;
import java.util.Optional;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.upgrade.former.Expr;
import meridian.sql.syntax.Token;

/// Prints the operations on JSON for [KeptResults]. Whether a member exists, and what it contains,
/// is the same in both engines. Only the text of a number, an array or an object differs.
record KeptJson(KeptResults kept) {
  /// The operator `->>` or `#>>`.
  ///
  /// @param isSpaced whether it is a gateway's form
  record Member(Expr whole, Expr key, boolean isSpaced) {
    static Optional<Member> of(Expr value) {
      Expr bare =
          value instanceof Expr.Cast cast && cast.type().sql().equals("CHARACTER VARYING")
              ? cast.operand()
              : value;
      if (bare instanceof Expr.Call call
          && (call.name().equals("meridian_json_text")
              || FormerCalls.isLibraryCall(call, "json_text"))) {
        List<Expr> arguments = call.arguments();
        return Optional.of(
            new Member(
                arguments.get(arguments.size() - 2), arguments.getLast(), arguments.size() == 3));
      }
      return Optional.empty();
    }
  }

  String print(Member member) {
    return "former_member(%s, %s, %s)"
        .formatted(
            step(kept.print(member.whole), member.key, ">>"),
            step(stored(member.whole), member.key, ">"),
            member.isSpaced);
  }

  /// Prints a text for a use in which the notation of numbers and containers does not matter.
  String printLoosely(Expr text) {
    return Member.of(text)
        .filter(member -> !isPosition(member.key))
        .map(member -> step(kept.print(member.whole), member.key, ">>"))
        .orElseGet(() -> kept.print(text));
  }

  /// Whether an expression is a literal that only a JSON string or a boolean can have as its text.
  static boolean isWord(Expr value) {
    return value.uncast() instanceof Expr.Literal(_, Token token)
        && token.category() == Token.Category.STRING
        && !token.value().matches("(?s)[-\\d{\\[].*");
  }

  /// Prints the text of a JSON value.
  String text(Expr value, boolean isSpaced) {
    return "former_text(" + stored(value) + ", " + isSpaced + ")";
  }

  /// Prints `->` or `#>`. Only `jsonb` takes a scalar for an array of one element.
  String get(Expr whole, Expr key) {
    return isPosition(key)
        ? step(stored(whole), key, ">") + "::jsonb"
        : step(kept.print(whole), key, ">");
  }

  private boolean isPosition(Expr key) {
    return kept.type(key) instanceof IntegerType;
  }

  private String step(String whole, Expr key, String arrow) {
    boolean isPath = kept.type(key) instanceof ArrayType;
    // A statement writes a path as an array of texts.
    return FormerText.infix(
        whole,
        (isPath ? "#" : "-") + arrow,
        isPath && key.uncast() instanceof Expr.Array path ? path(path) : kept.print(key));
  }

  private String path(Expr.Array steps) {
    if (!steps.elements().stream().allMatch(step -> step instanceof Expr.Literal)) {
      return "ARRAY[" + kept.list(steps.elements()) + "]::text[]";
    }
    List<String> names =
        steps.elements().stream()
            .map(step -> ((Expr.Literal) step).token().value())
            .map(name -> '"' + name.replace("\\", "\\\\").replace("\"", "\\\"") + '"')
            .toList();
    return Token.literal("{" + String.join(",", names) + "}");
  }

  /// Prints a value as `json`, with the order and the notation in which it is stored.
  private String stored(Expr value) {
    Expr bare = value.uncast();
    if (bare instanceof Expr.Literal(_, Token token) && token.category() == Token.Category.STRING) {
      return Token.literal(token.value()) + "::json";
    }
    if (bare instanceof Expr.Call call && call.name().equals("meridian_json_get")) {
      return step(stored(call.arguments().getFirst()), call.arguments().getLast(), ">");
    }
    if (bare instanceof Expr.Call call && FormerCalls.isLibraryCall(call, "json_enclose_scalar")) {
      return "CASE WHEN json_typeof(%s) IN ('array', 'object') THEN %<s ELSE ('[' || %<s::text || ']')::json END"
          .formatted(stored(call.arguments().getLast()));
    }
    if (!(value instanceof Expr.Name) || !kept.isJson(value)) {
      throw FormerText.untranslatable(value);
    }
    return kept.type(value).name().equals("json")
        ? kept.print(value)
        : "former_json(" + kept.print(value) + ")";
  }
}
