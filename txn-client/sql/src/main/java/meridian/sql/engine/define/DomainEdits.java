package meridian.sql.engine.define;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.sql.catalog.CollateClause;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.Domains;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.TableAction;
import meridian.sql.syntax.TableElement;

/// Creates and alters domains.
record DomainEdits(Draft draft) {
  void create(SchemaStatement.CreateDomain statement) {
    QualifiedName name = new UserTypes(draft).created(statement.name());
    TableElement.Column value = statement.value();
    Field base = new Columns(draft).field("value", value.type(), value.collation());
    if (base.type().category() == Category.PSEUDO) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "\"%s\" is not a valid base type for a domain", base.type());
    }
    Optional<Definition> owner = Oids.owner(draft.stored(), base.type().oid());
    Optional<IndexExpressions.Term> initial =
        switch (value.value().orElse(null)) {
          case null ->
              owner.orElse(null) instanceof Definition.Domain parent
                      && base.type() instanceof DomainType
                  ? parent.initial()
                  : Optional.empty();
          case TableElement.Default(String sql) -> Optional.of(initial(sql, base));
          default -> throw SqlError.unsupported("a generated domain", "generate the column");
        };
    long number = draft.nextNumber(name);
    draft.put(
        new Definition.Domain(
            number,
            name.stored(),
            ColumnTypes.encoding(base.type(), base.modifier()),
            CollateClause.appended(
                owner.isPresent()
                    ? new Columns(draft).userTypeText(value.type(), base)
                    : ColumnTypes.declared(base.type(), base.modifier()),
                base.collateClause()),
            !value.isNotNull().orElse(false),
            initial,
            List.of()));
    value
        .constraints()
        .forEach(constraint -> add((Definition.Domain) draft.stored().get(number), constraint));
  }

  private IndexExpressions.Term initial(String sql, Field base) {
    return new IndexExpressions.Term(new Columns(draft).initial(sql, base));
  }

  private void add(Definition.Domain domain, TableElement.Constraint constraint) {
    if (!(constraint instanceof TableElement.Check check)) {
      throw SqlState.SYNTAX_ERROR.error("keys are not possible for domains");
    }
    if (check.isNotValid()) {
      throw SqlError.unsupported("NOT VALID on a domain", "correct the stored values first");
    }
    String name =
        check
            .name()
            .orElseGet(
                () -> draft.naming().constraint(draft.names().of(domain), List.of(), "check"));
    requireFree(domain, name);
    String condition =
        draft
            .normalizer()
            .expression(
                check.expression(),
                List.of(Domains.value(Domains.base(draft.catalog(), domain))),
                Optional.of(TableRules.CONDITION))
            .stored();
    if (reaches(StoredTexts.objects(condition).stream(), domain, new HashSet<>())) {
      throw SqlError.unsupported("a check that uses its own domain", "use the base type");
    }
    draft.put(
        domain.with(
            domain.initial(),
            Relation.concat(
                domain.checks(),
                List.of(new Definition.Domain.Check(name, new IndexExpressions.Term(condition))))));
  }

  /// Whether binding some objects would bind a domain, whose checks are bound with it.
  private boolean reaches(Stream<Long> objects, Definition.Domain domain, Set<Long> seen) {
    return objects
        .filter(seen::add)
        .anyMatch(
            number ->
                number == domain.number()
                    || reaches(
                        TemporaryDefinitions.needs(draft.stored().get(number), draft.names()),
                        domain,
                        seen));
  }

  void alter(SchemaStatement.AlterDomain statement) {
    Definition.Domain domain = find(statement.name());
    switch (statement.action()) {
      case TableAction.AddConstraint(var constraint) -> {
        add(domain, constraint);
        checkStoredValues(domain);
      }
      case TableAction.DropConstraint(String name, boolean ifExists, _) ->
          draft
              .lookup()
              .optional(ifExists, () -> check(domain, name))
              .ifPresent(
                  check ->
                      draft.put(
                          domain.with(
                              domain.initial(),
                              domain.checks().stream()
                                  .filter(one -> !one.equals(check))
                                  .toList())));
      case TableAction.Validate(String name) -> {
        var _ = check(domain, name);
      }
      case TableAction.AlterColumn(_, TableAction.SetDefault(Optional<String> sql)) ->
          draft.put(
              domain.with(
                  sql.map(text -> initial(text, Domains.base(draft.catalog(), domain))),
                  domain.checks()));
      case TableAction.AlterColumn(_, TableAction.SetNotNull(boolean isNotNull)) -> {
        draft.put(
            new Definition.Domain(
                domain.number(),
                domain.name(),
                domain.type(),
                domain.source(),
                !isNotNull,
                domain.initial(),
                domain.checks()));
        if (isNotNull && domain.isNullable()) {
          checkStoredValues(domain);
        }
      }
      default -> throw new IllegalArgumentException("not for a domain: " + statement.action());
    }
  }

  void renameConstraint(List<String> name, String from, String to) {
    Definition.Domain domain = find(name);
    Definition.Domain.Check check = check(domain, from);
    requireFree(domain, to);
    draft.put(
        domain.with(
            domain.initial(),
            domain.checks().stream()
                .map(
                    one ->
                        one.equals(check) ? new Definition.Domain.Check(to, one.condition()) : one)
                .toList()));
  }

  private void checkStoredValues(Definition.Domain domain) {
    draft.stored().require(Extent.WHOLE);
    List<Definition.UserType> containers = draft.stored().containersOf(domain);
    for (TableDefinition table : draft.stored().all(TableDefinition.class)) {
      List<ColumnDefinition> columns =
          table.columns().stream()
              .filter(
                  column ->
                      containers.stream()
                          .anyMatch(
                              type -> new Dependencies(draft.catalog()).hasType(column, type)))
              .toList();
      for (ColumnDefinition column : columns) {
        if (!(draft.catalog().field(column).type() instanceof DomainType<?> type
            && type.restricts(Oids.ofType(domain)))) {
          throw SqlState.FEATURE_NOT_SUPPORTED.error(
              "cannot alter type \"%s\" because column \"%s.%s\" uses it",
              domain.name(), table.name(), column.name());
        }
      }
      if (!columns.isEmpty()) {
        draft.work.add(
            new RowWork.CheckDomain(
                table.number(), columns.stream().map(ColumnDefinition::place).toList()));
      }
    }
  }

  private Definition.Domain find(List<String> name) {
    return (Definition.Domain) draft.lookup().type(name, SchemaStatement.Kind.DOMAIN);
  }

  private static Definition.Domain.Check check(Definition.Domain domain, String name) {
    return domain.checks().stream()
        .filter(one -> one.name().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                SqlState.UNDEFINED_OBJECT.error(
                    "constraint \"%s\" of domain \"%s\" does not exist", name, domain.name()));
  }

  private static void requireFree(Definition.Domain domain, String name) {
    if (domain.checks().stream().anyMatch(one -> one.name().equals(name))) {
      throw SqlState.DUPLICATE_OBJECT.error(
          "constraint \"%s\" for domain \"%s\" already exists", name, domain.name());
    }
  }
}
