package meridian.sql.engine.upgrade.former;

import java.util.Optional;
import java.util.Set;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// The tokens of a text in H2's dialect, which reserves other words than PostgreSQL.
public final class FormerTokens extends Tokens {
  private static final Set<String> RESERVED =
      Token.words(
          """
          ALL AND ANY ARRAY AS CASE CAST CHECK CONSTRAINT CROSS DEFAULT DISTINCT ELSE END EXCEPT FALSE
          FETCH FOR FOREIGN FROM FULL GROUP HAVING IN INNER INTERSECT IS JOIN LEFT LIKE LIMIT NATURAL NOT
          NULL OFFSET ON OR ORDER PRIMARY RIGHT SELECT SOME TABLE TO TRUE UNION UNIQUE USING WHEN WHERE
          WINDOW WITH
          """);

  private static final Set<String> CLAUSES = Token.words("SET VALUES INTO QUALIFY");

  public FormerTokens(String text) {
    super(FormerLexer.tokens(text));
  }

  @Override
  public boolean isName() {
    return peek().isName() && !peek().isAny(RESERVED);
  }

  @Override
  public Optional<String> alias() {
    return take("AS") || (isName() && !peek().isAny(CLAUSES) && !is("USE", "INDEX"))
        ? Optional.of(label())
        : Optional.empty();
  }
}
