package meridian.sql.define;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import meridian.sql.bind.StoredNames;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.DistinctNames;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.catalog.SearchPath;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.dialect.ConstraintNames;
import meridian.sql.routine.Program;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Resolves a statement's names in a catalog.
public record CatalogNames(SearchPath path) implements StoredNames {
  private static final Pattern VOLATILE_CALL =
      Pattern.compile(
          "\\b(RAND|RANDOM_UUID|SECURE_RAND|CLOCK_TIMESTAMP|NEXTVAL|MERIDIAN_ROUTINE)\\(|NEXT VALUE FOR");

  @Override
  public List<String> schemas() {
    return path.existing();
  }

  @Override
  public String relation(List<String> name) {
    return path.relation(name);
  }

  @Override
  public boolean hasExactly(List<String> name) {
    return path.hasExactly(name);
  }

  @Override
  public String index(List<String> name) {
    String stored = path.relation(name);
    ConstraintNames.refuseDefaultIndexName(stored, path.catalog());
    return stored;
  }

  @Override
  public String created(List<String> name) {
    return path.created(name)
        .orElseThrow(
            () ->
                noSchema(name.size() > 1 ? name.get(name.size() - 2) : path.schemas().getFirst()));
  }

  static SqlError noSchema(String name) {
    return new SqlError("90079", "schema \"" + name + "\" does not exist");
  }

  @Override
  public String sibling(String stored, List<String> name) {
    return name.size() > 1 ? created(name) : path.catalog().sibling(stored, name.getFirst());
  }

  @Override
  public String constraint(String table, String name) {
    return path.catalog()
        .table(table)
        .flatMap(found -> SqlError.unchecked(() -> ConstraintNames.stored(found, name)))
        .orElseGet(() -> newConstraint(table, name));
  }

  @Override
  public String newConstraint(String table, String name) {
    return path.catalog()
        .table(table)
        .flatMap(found -> ConstraintNames.given(found, name))
        .orElseGet(() -> DistinctNames.forConstraint(name, path.catalog()));
  }

  @Override
  public String newIndex(String table, List<String> keys) {
    return ConstraintNames.forRelation(path.catalog(), table, keys, "idx");
  }

  @Override
  public Optional<EnumLabels> enumType(List<String> name) {
    return path.userType(name).orElse(null) instanceof Definition.EnumType type
        ? Optional.of(new EnumLabels(type.name(), type.labels()))
        : Optional.empty();
  }

  @Override
  public Optional<StoredNames.Domain> domain(List<String> name) {
    return path.userType(name).orElse(null) instanceof Definition.Domain domain
        ? Optional.of(
            new StoredNames.Domain(
                domain.name(), domain.source(), domain.initial().map(IndexExpressions.Term::sql)))
        : Optional.empty();
  }

  @Override
  public boolean isVolatileView(List<String> name) {
    return path.catalog().named(relation(name)).orElse(null) instanceof ViewDefinition view
        && isVolatile(view, new HashSet<>());
  }

  private boolean isVolatile(ViewDefinition view, Set<Long> visited) {
    return visited.add(view.number())
        && (VOLATILE_CALL.matcher(view.query()).find()
            || path.catalog().viewsReadBy(view).stream()
                .anyMatch(read -> isVolatile(read, visited)));
  }

  Definition.EnumType requireEnum(List<String> name) {
    if (requireType(name) instanceof Definition.EnumType type) {
      return type;
    }
    throw new SqlError("42809", name.getLast() + " is not an enum");
  }

  Definition.UserType requireType(List<String> name) {
    return path.userType(name)
        .orElseThrow(
            () -> new SqlError("42704", "type \"" + String.join(".", name) + "\" does not exist"));
  }

  static TableDefinition table(Catalog catalog, String name) {
    return catalog.table(name).orElseThrow(() -> noRelation(name));
  }

  static SqlError noRelation(String name) {
    return new SqlError("42S02", "Table \"" + name + "\" not found");
  }

  static ColumnDefinition column(TableDefinition table, String name) {
    return table
        .columnNamed(name)
        .orElseThrow(() -> new SqlError("42S22", "Column \"" + name + "\" not found"));
  }

  @Override
  public boolean drawsFrom(List<String> table, String column, Predicate<String> sequence) {
    ColumnDefinition.Filling filling = filling(table, column);
    return path.catalog().all(Definition.Sequence.class).stream()
        .filter(one -> sequence.test(one.name()))
        .anyMatch(
            one ->
                filling instanceof ColumnDefinition.Filling.Identity identity
                    ? identity.sequence() == one.number()
                    : filling instanceof ColumnDefinition.Filling.Default(String sql)
                        && sql.contains("NEXT VALUE FOR")
                        && sql.contains(Token.quoted(one.name())));
  }

  @Override
  public Optional<Identity> identity(List<String> table, String column) {
    return filling(table, column) instanceof ColumnDefinition.Filling.Identity identity
            && path.catalog().get(identity.sequence()) instanceof Definition.Sequence sequence
        ? Optional.of(new Identity(sequence.name(), identity.isAlways()))
        : Optional.empty();
  }

  private ColumnDefinition.Filling filling(List<String> table, String column) {
    return path.catalog()
        .table(relation(table))
        .flatMap(found -> found.columnNamed(column))
        .map(ColumnDefinition::filling)
        .orElseGet(ColumnDefinition.Filling.Nothing::new);
  }

  @Override
  public List<StoredNames.Function> functions(List<String> name) {
    return RoutineCatalog.visible(path, name).stream().map(this::described).toList();
  }

  @Override
  public Optional<StoredNames.Function> function(String signature) {
    return new RoutineCatalog(path.catalog()).withSignature(signature).map(this::described);
  }

  @Override
  public boolean calls(List<String> name, boolean isVolatile) {
    var all = new RoutineCatalog(path.catalog());
    return path.catalog()
        .named(relation(name))
        .filter(one -> all.calls(one, isVolatile))
        .isPresent();
  }

  @Override
  public boolean hasTriggers(List<String> table) {
    return !new RoutineCatalog(path.catalog()).triggersOf(relation(table)).isEmpty();
  }

  private StoredNames.Function described(Definition.Routine function) {
    return new StoredNames.Function(
        function.signature(), function.source(), Program.mayWrite(function, path.catalog()));
  }
}
