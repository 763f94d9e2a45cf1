package meridian.sql.define;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import meridian.sql.bind.BoundDefinition;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDeclaration;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.DistinctNames;
import meridian.sql.catalog.IndexDeclaration;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.dialect.ConstraintNames;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.Token;
import org.h2.util.StringUtils;

/// Records the declared types of tables and views, and completes renames.
record RelationEdits(DefinitionChange change) {
  Catalog declare(Catalog catalog) {
    List<ColumnDeclaration> result =
        change.bound().result().stream()
            .map(
                type ->
                    ColumnDeclaration.NONE.typed(
                        type.hasAddresses()
                            ? type.toString()
                            : type.isArray() && type.enumName().isPresent() ? "[]" : "",
                        type.enumName()))
            .toList();
    if (!result.isEmpty()
        && catalog.named(change.subject()).orElse(null) instanceof ViewDefinition view) {
      return catalog.with(
          view.with(result.stream().allMatch(ColumnDeclaration.NONE::equals) ? List.of() : result));
    }
    return catalog
        .table(change.subject())
        .map(table -> catalog.with(declared(table, result)))
        .orElse(catalog);
  }

  private TableDefinition declared(TableDefinition extracted, List<ColumnDeclaration> result) {
    TableDefinition table = extracted;
    for (int i = 0; i < result.size(); i++) {
      table = table.with(table.columns().get(i).with(result.get(i)));
    }
    for (BoundDefinition.Declared one : change.bound().columns()) {
      String name = one.written().column();
      boolean existed = change.oldColumn(name).isPresent();
      if (existed != one.written().isNew()) { // otherwise IF EXISTS or IF NOT EXISTS has skipped it
        ColumnDefinition found = CatalogNames.column(table, name);
        ColumnDefinition column = existed ? withoutDomainCast(found) : found;
        ColumnDeclaration next = column.declared().typed(typeText(column, one), one.userType());
        if (existed && !column.declared().userType().equals(next.userType())) {
          checkEnumChange(table, column, one);
          checkCopiedDefault(column, next);
        }
        if (existed && !column.declared().network().equals(next.network())) {
          refuseUse(table, column, "");
        }
        table = table.with(column.with(next));
      }
    }
    for (ColumnDefinition column : table.columns()) {
      domain(column.declared()).ifPresent(domain -> checkFilling(column, domain));
    }
    for (Statement.Index written : change.statement().parts(Statement.Index.class)) {
      table =
          table.mapIndexes(
              index ->
                  change.before().tableWithIndex(index.name()).isPresent()
                      ? index
                      : index.with(declaration(written)));
    }
    return table;
  }

  /// Omits the methods that PostgreSQL would refuse for this index, and the default classes.
  private static IndexDeclaration declaration(Statement.Index index) {
    List<Statement.Term> keys = index.keys().keys();
    boolean hasMethod =
        index.uniqueness().isEmpty()
            && index.method().matches(keys.size() == 1 ? "hash|brin" : "brin");
    return new IndexDeclaration(
        hasMethod ? index.method() : "",
        keys.stream()
            .map(Statement.Term::operatorClass)
            .map(name -> name.matches(".*_pattern_ops|varchar_ops") ? name : "")
            .toList());
  }

  private Optional<Definition.Domain> domain(ColumnDeclaration column) {
    return column.userType().flatMap(name -> change.before().find(Definition.Domain.class, name));
  }

  private Optional<IndexExpressions.Term> domainDefault(ColumnDeclaration column) {
    return domain(column).flatMap(Definition.Domain::initial);
  }

  /// Removes the cast of a default to its column's own domain. ADD COLUMN needs that for the
  /// existing rows, but later statements check the domain anyway.
  static ColumnDefinition withoutDomainCast(ColumnDefinition column) {
    Optional<String> head =
        column
            .declared()
            .userType()
            .map(name -> "CAST(MERIDIAN_DOMAIN(" + StringUtils.quoteStringSQL(name) + ", ");
    if (!(column.filling() instanceof ColumnDefinition.Filling.Default(String sql))
        || head.filter(sql::startsWith).isEmpty()) {
      return column;
    }
    int depth = 0;
    int outermost = 0;
    int end = 0;
    for (Token token : Lexer.tokens(sql, Profile.JDBC)) {
      depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
      outermost += depth == 0 && token.is(")") ? 1 : 0;
      end = end == 0 && depth == 1 && token.is(")") ? token.start() : end;
    }
    return outermost == 1 && sql.startsWith(") AS ", end) && sql.endsWith(column.type() + ")")
        ? withoutDomainCast(
            column.with(
                new ColumnDefinition.Filling.Default(sql.substring(head.get().length(), end))))
        : column;
  }

  /// A copy of a domain's default looks like the column's own, so it would outlive the type.
  private void checkCopiedDefault(ColumnDefinition column, ColumnDeclaration next) {
    Optional<String> old = domainDefault(column.declared()).map(IndexExpressions.Term::sql);
    if (old.isPresent()
        && !old.equals(domainDefault(next).map(IndexExpressions.Term::sql))
        && column.filling() instanceof ColumnDefinition.Filling.Default(String sql)
        && !sql.equals("NULL")) {
      throw SqlError.unsupported(
          "changing column %s to a type without the default of its domain".formatted(column.name()),
          "use SET DEFAULT NULL first, and set the new default afterwards");
    }
  }

  private void checkFilling(ColumnDefinition column, Definition.Domain domain) {
    if (column.filling() instanceof ColumnDefinition.Filling.Identity) {
      throw new SqlError(
          "22023",
          "identity column %s must be smallint, integer or bigint, not a domain"
              .formatted(column.name()));
    }
    // A column gets its domain's default only when it is added.
    if (column.filling() instanceof ColumnDefinition.Filling.Nothing
        && domain.initial().isPresent()) {
      throw SqlError.unsupported(
          "leaving column %s to the default of domain %s".formatted(column.name(), domain.name()),
          "use SET DEFAULT " + domain.initial().get().source());
    }
  }

  /// Foreign keys compare stored texts, and one address has different texts as `inet` and `cidr`.
  static void checkAddressKeys(Catalog catalog) {
    for (TableDefinition table : catalog.all(TableDefinition.class)) {
      for (var key : table.constraints(ConstraintDefinition.ForeignKey.class)) {
        Optional<TableDefinition> parent = catalog.table(key.parent());
        if (parent.isPresent()
            && !networks(table, key.places()).equals(networks(parent.get(), key.parentPlaces()))) {
          throw new SqlError(
              "42804",
              "a foreign key from %s to %s pairs a network address with another type: give both columns the same type"
                  .formatted(table.name(), parent.get().name()));
        }
      }
    }
  }

  private static List<Optional<String>> networks(TableDefinition table, List<Integer> places) {
    return places.stream().map(place -> table.columnAt(place).declared().network()).toList();
  }

  private String typeText(ColumnDefinition column, BoundDefinition.Declared declared) {
    if (declared.type().hasAddresses()) {
      return declared.type().toString();
    }
    if (declared.domain().isPresent()) {
      return declared.domain().get().source();
    }
    if (column.declared().isSerial()
        && column.filling() instanceof ColumnDefinition.Filling.Identity) {
      return switch (column.type()) {
        case "SMALLINT" -> "smallserial";
        case "INTEGER" -> "serial";
        case "BIGINT" -> "bigserial";
        default -> "";
      };
    }
    String source = declared.written().source();
    boolean isRecorded =
        change.profile() == Profile.GATEWAY || source.startsWith(ColumnDeclaration.SCHEMA);
    return isRecorded && declared.type().enumName().isEmpty()
        ? source.replace(ColumnDeclaration.SCHEMA, "")
        : "";
  }

  private void checkEnumChange(
      TableDefinition table, ColumnDefinition column, BoundDefinition.Declared next) {
    if (next.type().enumName().isPresent()
        && change.statement().parts().stream().noneMatch(Statement.Evaluated.class::isInstance)) {
      throw new SqlError(
          "42804",
          "column \"%1$s\" cannot be cast automatically to type %2$s: add USING %1$s::text::%2$s"
              .formatted(column.name(), next.type()));
    }
    refuseUse(table, column, "MERIDIAN_ENUM");
  }

  /// Refuses if a view reads a column, or an expression of its table that contains `call`.
  private void refuseUse(TableDefinition table, ColumnDefinition column, String call) {
    long number = CatalogNames.table(change.before(), table.name()).number();
    String name = Token.quoted(column.name());
    AuxiliaryEdits.refuseUse(
        change.before(),
        "an expression that depends on the type of column " + column.name(),
        other ->
            other.number() == number
                && other.expressions().anyMatch(sql -> sql.contains(name) && sql.contains(call)),
        view -> view.tables().contains(number) && view.query().contains(name));
  }

  Catalog rename(SchemaAction.Rename rename, Catalog catalog) {
    String from = change.subject();
    String to = change.names().sibling(from, rename.to());
    if (rename.kind() == SchemaAction.ObjectKind.INDEX) {
      return catalog;
    }
    if (rename.kind() == SchemaAction.ObjectKind.SEQUENCE
        || change.before().named(from).orElse(null) instanceof Definition.Sequence) {
      return SequenceEdits.renamed(catalog, SequenceEdits.sequence(catalog, from), to);
    }
    Catalog next = withNamesKept(catalog);
    if (!catalog.qualified(from).schema().equals(catalog.qualified(to).schema())) {
      for (long number :
          catalog.table(to).stream()
              .flatMap(table -> table.columns().stream())
              .flatMap(SequenceEdits::sequencesOf)
              .toList()) {
        var sequence = (Definition.Sequence) catalog.get(number);
        next =
            SequenceEdits.renamed(
                next, sequence, catalog.sibling(to, catalog.qualified(sequence.name()).name()));
      }
    }
    return next;
  }

  Catalog renameColumn(SchemaAction.RenameColumn rename, Catalog catalog) {
    UnaryOperator<IndexExpressions.Term> renamed =
        term -> IndexTexts.withColumnRenamed(term, rename.from(), rename.to());
    Optional<TableDefinition> table = catalog.table(change.subject());
    return withNamesKept(table.map(one -> catalog.with(one.mapTerms(renamed))).orElse(catalog));
  }

  /// Stores the default names that a rename would otherwise change, such as `t_pkey`. Through JDBC,
  /// constraints keep the names that H2 has generated.
  private Catalog withNamesKept(Catalog catalog) {
    Optional<TableDefinition> old = change.before().table(change.subject());
    if (change.profile() != Profile.GATEWAY || old.isEmpty()) {
      return catalog;
    }
    TableDefinition table = catalog.table(old.get().number()).orElseThrow();
    TableDefinition kept =
        table.mapConstraints(
            one -> {
              String shown = ConstraintNames.shown(old.get(), one.name());
              return shown.equals(ConstraintNames.shown(table, one.name()))
                      || shown.equals(one.name())
                  ? one
                  : one.named(DistinctNames.forConstraint(shown, catalog));
            });
    return DistinctNames.relinked(catalog.with(kept));
  }

  /// Drops the implied constraints that no foreign key references any longer.
  static Catalog withoutUnusedKeys(Catalog catalog) {
    Set<String> used =
        catalog.all(TableDefinition.class).stream()
            .flatMap(table -> table.constraints(ConstraintDefinition.ForeignKey.class).stream())
            .map(ConstraintDefinition.ForeignKey::key)
            .collect(Collectors.toSet());
    return catalog.mapTables(
        table ->
            table.keepConstraints(
                one ->
                    !(one instanceof ConstraintDefinition.Unique key && key.isImplied())
                        || used.contains(one.name())));
  }
}
