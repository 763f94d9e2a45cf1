package meridian.sql.engine.deparse;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.StoredSql;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.functions.CitextFunctions;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.schema.StoredQuery;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.CitextType;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Token;

/// The stored text that is being printed, and what is known about it.
final class Subject {
  final BoundCatalog catalog;
  final Bindings bindings = new Bindings();
  final Binder binder;

  /// The columns that its relations had when it was written.
  final Map<Long, List<StoredQuery.Column>> relations;

  /// By the number of a bound column, the column of an item of FROM that it stands for.
  final Map<Integer, Range.Place> places = new HashMap<>();

  private final List<Token> tokens;

  Subject(BoundCatalog catalog, String sql, Map<Long, List<StoredQuery.Column>> relations) {
    this.catalog = catalog;
    this.relations = relations;
    this.binder = new Binder(catalog.scope(relations), NeutralContext.INSTANCE, bindings);
    this.tokens = Lexer.tokens(sql);
  }

  /// Returns the user's object that the first part of a stored name stands for.
  Optional<Definition> definition(List<String> name) {
    return name.stream()
        .limit(1)
        .flatMap(first -> StoredSql.number(first).stream().boxed())
        .map(catalog.stored()::get)
        .findFirst();
  }

  /// Returns what must precede the name of an operator or a function if it is that of `citext`.
  Optional<String> extensionPrefix(String name, Scalar firstArgument) {
    return bindings.converted(firstArgument).orElse(firstArgument).type() instanceof CitextType type
            && CitextFunctions.has(name)
        ? Optional.of(
            catalog.searches(type.schema()) ? "" : Identifiers.quoteIdent(type.schema()) + ".")
        : Optional.empty();
  }

  /// Whether the text calls an operator or a function of `citext` that needs its schema.
  boolean usesHiddenExtension() {
    return bindings.allMerged().anyMatch(column -> needsQualifiedEquality(column.value()))
        || bindings.contains(
            part ->
                part instanceof Scalar.Call call
                    && !call.function().kind().isCast()
                    && !call.arguments().isEmpty()
                    && extensionPrefix(call.function().name(), call.arguments().getFirst())
                        .filter(prefix -> !prefix.isEmpty())
                        .isPresent());
  }

  /// Whether a value is compared with an operator of `citext` that needs its schema. Forms such as
  /// NULLIF cannot name that, and so would respect case once they are restored from a dump.
  boolean needsQualifiedEquality(Scalar operand) {
    return extensionPrefix("=", operand).filter(prefix -> !prefix.isEmpty()).isPresent();
  }

  /// Returns the tokens from an offset on, which tell what the syntax tree leaves out.
  Stream<Token> tokensFrom(int offset) {
    return tokens.subList(index(offset), tokens.size()).stream();
  }

  Token tokenAt(int offset) {
    return tokens.get(index(offset));
  }

  Token tokenBefore(int offset) {
    return tokens.get(Math.max(0, index(offset) - 1));
  }

  private int index(int offset) {
    var key = new Token(Token.Category.END, "", "", offset, offset);
    int found = Collections.binarySearch(tokens, key, Comparator.comparingInt(Token::start));
    return Math.min(found < 0 ? ~found : found, tokens.size() - 1);
  }
}
