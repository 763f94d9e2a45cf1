package meridian.sql.engine.upgrade;

import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.schema.Normalizer;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.upgrade.former.Expr;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Translates the expressions and queries in the dump of an earlier release. They are the stored
/// texts of [Upgrade], with a few changes that let that release load them again. Each result is
/// bound, so a text that the engine would refuse fails here.
record DumpedExpressions(BoundCatalog catalog) {
  /// A dump writes H2's EXTRACT of these fields as a call.
  private static final Set<String> FIELDS =
      Token.words(
          "YEAR QUARTER MONTH DAY DAY_OF_YEAR HOUR MINUTE SECOND ISO_YEAR ISO_WEEK ISO_DAY_OF_WEEK");

  private static final Set<String> CALLS_OF_TYPES =
      Token.words("MERIDIAN_DOMAIN MERIDIAN_ENUM MERIDIAN_ENUM_RANGE MERIDIAN_ENUM_RANK");

  private Names names() {
    return catalog.names();
  }

  private Normalizer normalizer() {
    return new Normalizer(catalog, NeutralContext.INSTANCE);
  }

  /// Translates a check or a generated value so that it has its old results, if that is possible.
  ///
  /// @param doubts learns if the results may differ
  String kept(String sql, RecordType row, Field target, Consumer<String> doubts) {
    Expr former = FormerText.expression(stored(sql));
    try {
      var kept =
          new KeptResults(
              names(),
              text -> normalizer().expression(text, List.of(row), Optional.empty()).value());
      return bound(kept.assigned(former, target), List.of(row), target);
    } catch (SqlError _) {
      String text = closest(former, List.of(row), target);
      doubts.accept(text);
      return text;
    }
  }

  /// Translates a default, which gets PostgreSQL's result.
  String closest(String sql, List<RecordType> rows, Field target) {
    return closest(FormerText.expression(stored(sql)), rows, target);
  }

  /// H2 converted a value to any type, as only an explicit cast does in PostgreSQL.
  private String closest(Expr former, List<RecordType> rows, Field target) {
    String text = new FormerText(names()).print(former);
    try {
      return bound(text, rows, target);
    } catch (SqlError _) {
      return bound(
          "(" + text + ")::" + ColumnTypes.declared(target.type().base(), NO_MODIFIER),
          rows,
          target);
    }
  }

  private String bound(String text, List<RecordType> rows, Field target) {
    var _ = normalizer().expression(text, rows, Optional.of(target));
    return text;
  }

  /// Whether a translated expression may be that of a generated column.
  boolean isImmutable(String text, RecordType row) {
    return ColumnTrigger.isImmutable(
        normalizer().expression(text, List.of(row), Optional.empty()).value());
  }

  String query(String sql) {
    String text =
        DumpedText.folded(
            new FormerQueries(new WithDeclaredTypes(names())).print(FormerText.query(stored(sql))));
    var _ = normalizer().query(text);
    return text;
  }

  /// Also prints the casts with which a dump gives a view's columns their declared types.
  private static final class WithDeclaredTypes extends FormerText {
    WithDeclaredTypes(Names names) {
      super(names);
    }

    @Override
    String translate(Expr expression) {
      if (expression instanceof Expr.Cast cast) {
        QualifiedName name = DumpedText.qualified(String.join(".", cast.type().parts()), names());
        boolean isNetwork = cast.type().name().matches("inet|cidr");
        if (isNetwork || names().type(name).orElse(null) instanceof Definition.UserType) {
          return "(%s)::%s%s"
              .formatted(
                  print(cast.operand()),
                  isNetwork ? cast.type().name() : name.sql(),
                  cast.type().dimensions() > 0 ? "[]" : "");
        }
      }
      return super.translate(expression);
    }
  }

  /// Returns the text as it was stored, with the names that its objects have now.
  private String stored(String dumped) {
    List<Token> tokens = Lexer.verbatim(dumped).remaining();
    var texts = new ArrayList<>(tokens.stream().map(Token::value).toList());
    for (int i = 0; i < tokens.size() - 1; i++) {
      Token token = tokens.get(i);
      boolean isCall = tokens.get(i + 1).is("(");
      if (token.category() == Token.Category.QUOTED) {
        texts.set(i, name(token, i > 1 && tokens.get(i - 2).value().equals("\"main\"")));
      } else if (isCall && token.isAny(FIELDS) && !isIntervalField(tokens, i)) {
        texts.set(i, "EXTRACT");
        texts.set(i + 1, "(" + token.key().replace("ISO_YEAR", "ISO_WEEK_YEAR") + " FROM ");
      } else if (isCall && token.is("ORDINAL")) {
        texts.set(i, "");
        dropIfEmpty(tokens, texts, i + 1);
      } else if (isCall && tokens.get(i + 2).category() == Token.Category.STRING) {
        String constant = DumpedText.unquoted(tokens.get(i + 2));
        if (token.isAny(CALLS_OF_TYPES)) {
          texts.set(i + 2, Token.literal(DumpedText.qualified(constant, names()).stored()));
        } else if (token.is("MERIDIAN_ROUTINE")) {
          texts.set(i + 2, Token.literal(signature(constant)));
        }
      }
    }
    var next = new ArrayDeque<>(texts);
    return DumpedText.rewritten(dumped, _ -> next.removeFirst());
  }

  /// Release 0.5.0 wrote the brackets of an array type as `[ORDINAL()]`.
  private static void dropIfEmpty(List<Token> tokens, List<String> texts, int opening) {
    if (tokens.get(opening + 1).is(")")) {
      texts.set(opening, "");
      texts.set(opening + 1, "");
    }
  }

  /// Whether a word is the field of an interval with a precision, as in `INTERVAL DAY(9)`.
  private static boolean isIntervalField(List<Token> tokens, int at) {
    return tokens.get(at + 2).category() == Token.Category.NUMBER;
  }

  /// @param hasSchema whether H2's own schema precedes it, after which a stored name stays whole
  private String name(Token quoted, boolean hasSchema) {
    QualifiedName name = DumpedText.qualified(DumpedText.unquoted(quoted), names());
    return hasSchema || QualifiedName.isDefault(name.schema())
        ? Token.quoted(name.stored())
        : Token.quoted(name.schema()) + "." + Token.quoted(name.name());
  }

  /// Any overload serves, since the translation prints only the function's name.
  private String signature(String dumped) {
    return names().functions(DumpedText.qualified(dumped.split("\\(", 2)[0], names())).stream()
        .findFirst()
        .map(Definition.Routine::signature)
        .orElse(dumped);
  }
}
