package meridian.sql.engine.upgrade;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDeclaration;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.DistinctNames;
import meridian.sql.catalog.MaterializedViews;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.DefaultNames;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.engine.types.Ascii;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.Identifiers;

/// Folds the names that the JDBC driver of an earlier release has stored to lower case, so that
/// statements still find them without quotes.
///
/// That driver kept the case of every name, and ignored it in a search. A gateway folded names as
/// PostgreSQL does, so one that it has stored with a capital letter was quoted, and must stay. Only
/// a gateway recorded the declared types of columns, which tells the two apart.
final class FormerNames {
  private static final Pattern UNQUOTED = Pattern.compile("[\\p{L}_][\\p{L}\\p{N}_$]*");
  private static final Pattern QUOTED = Pattern.compile("\"([^\"]+)\"");

  private final Catalog stored;
  private final Names names;

  /// Whether to fold the names of objects that belong to no table. Nothing records their origin, so
  /// they follow the tables of their database.
  private final boolean foldsOthers;

  FormerNames(Catalog stored) {
    this.stored = stored;
    this.names = new Names(stored, List.of(QualifiedName.DEFAULT_SCHEMA));
    List<TableDefinition> tables = stored.all(TableDefinition.class);
    this.foldsOthers =
        tables.stream().anyMatch(this::isOfJdbc)
            && tables.stream().allMatch(table -> isOfJdbc(table) || !hasCapitals(table));
  }

  /// Returns a name as a statement without quotes spells it, unless it has always needed quotes.
  static String folded(String name) {
    String lower = Ascii.toLowerCase(name);
    boolean isKeyword =
        lower.matches("[a-z_]+") && !Identifiers.quotedIfNeeded(lower).equals(lower);
    return UNQUOTED.matcher(name).matches() && !isKeyword ? lower : name;
  }

  /// @param translated the stored catalog, whose texts have been translated
  Catalog folded(Catalog translated) {
    var definitions = new TreeMap<>(translated.definitions());
    definitions.replaceAll((number, one) -> stored.former().contains(number) ? folded(one) : one);
    return DistinctNames.relinked(
        new Catalog(stored.version(), stored.numberLast(), definitions, stored.extent()));
  }

  private Definition folded(Definition definition) {
    return switch (definition) {
      case TableDefinition table -> table(table);
      case ViewDefinition view -> view(view);
      case Definition.Sequence one -> one.identified(one.number(), qualified(one.name()));
      case Definition.UserType type -> type.identified(type.number(), name(type));
      case Definition.Schema(long number, String name) ->
          new Definition.Schema(number, foldedIf(foldsOthers, name));
      case Definition.Extension(long number, String name, String schema) ->
          new Definition.Extension(number, name, foldedIf(foldsOthers, schema));
      case Definition.Routine function -> function(function);
      case Definition.Trigger trigger ->
          stored.table(trigger.table()).map(table -> trigger(trigger, table)).orElse(trigger);
      default -> definition;
    };
  }

  private static String foldedIf(boolean folds, String name) {
    return folds ? folded(name) : name;
  }

  private String qualified(String storedName) {
    return qualified(storedName, name -> foldedIf(foldsOthers, name));
  }

  private String qualified(String storedName, UnaryOperator<String> change) {
    QualifiedName name = names.split(storedName);
    return new QualifiedName(foldedIf(foldsOthers, name.schema()), change.apply(name.name()))
        .stored();
  }

  /// The types of users and of addresses were recorded through both interfaces.
  private static boolean tellsOrigin(ColumnDeclaration declared) {
    return declared.userType().isEmpty() && declared.network().isEmpty();
  }

  private boolean isOfJdbc(TableDefinition table) {
    return isFormer(table)
        && table.columns().stream()
            .map(ColumnDefinition::declared)
            .filter(FormerNames::tellsOrigin)
            .limit(1)
            .allMatch(declared -> declared.type().isEmpty());
  }

  /// Whether a table has or uses a name that was quoted only to keep its case.
  private static boolean hasCapitals(TableDefinition table) {
    return table.columns().stream()
        .flatMap(
            column ->
                Stream.of(table.name(), column.name(), column.declared().userType().orElse("")))
        .flatMap(name -> Stream.of(name.split("\\.", -1)))
        .anyMatch(name -> !name.equals(folded(name)));
  }

  private String name(TableDefinition table) {
    return qualified(table.name(), name -> foldedIf(isOfJdbc(table), name));
  }

  /// Release 0.5.0 does not see the types of a converted database, and so can create another with
  /// the same name. That one gets its number as a suffix, since columns find their types by name.
  private String name(Definition.UserType type) {
    boolean isDuplicate =
        stored.userType(type.name()).filter(first -> !isFormer(first)).isPresent();
    return qualified(
        type.name(),
        name ->
            foldedIf(
                foldsOthers,
                isDuplicate ? DefaultNames.joined(name, "", Long.toString(type.number())) : name));
  }

  /// Returns the type that a name meant to an earlier release.
  private Optional<Definition.UserType> formerType(String name) {
    return stored.all(Definition.UserType.class).stream()
        .filter(type -> isFormer(type) && type.name().equalsIgnoreCase(name))
        .findFirst();
  }

  private boolean isFormer(Definition definition) {
    return stored.former().contains(definition.number());
  }

  private TableDefinition table(TableDefinition table) {
    boolean folds = isOfJdbc(table);
    UnaryOperator<String> ofPart =
        name -> {
          String bare = DistinctNames.withoutSuffix(name);
          return foldedIf(folds, bare) + name.substring(bare.length());
        };
    TableDefinition result =
        table
            .named(name(table))
            .mapIndexes(
                index ->
                    index.named(
                        qualified(index.name(), index.isOfConstraint() ? name -> name : ofPart)));
    for (ColumnDefinition column : table.columns()) {
      result = column(result, result.columnAt(column.place()), folds);
    }
    String owner = foldedIf(folds, names.of(table).name());
    return new UnnamedConstraints(result, owner)
        .named()
        .mapConstraints(one -> one.named(ofPart.apply(one.name())));
  }

  private TableDefinition column(TableDefinition table, ColumnDefinition column, boolean isOfJdbc) {
    ColumnDeclaration declared = column.declared();
    String name =
        foldedIf(tellsOrigin(declared) ? declared.type().isEmpty() : isOfJdbc, column.name());
    Optional<String> type = declared.userType().flatMap(this::formerType).map(this::name);
    if (name.equals(column.name()) && type.equals(declared.userType())) {
      return table;
    }
    return table
        .with(column.named(name).with(declared.typed(declared.type(), type)))
        .mapExpressions(sql -> StoredTexts.withColumnRenamed(sql, column.name(), name));
  }

  /// A view follows the tables that it reads.
  private ViewDefinition view(ViewDefinition view) {
    Optional<TableDefinition> owner = MaterializedViews.owner(stored, view);
    if (owner.isPresent()) {
      return view.named(MaterializedViews.queryName(name(owner.get())), view.columns());
    }
    List<TableDefinition> tables =
        ((ViewDefinition) stored.get(view.number()))
            .tables().stream().flatMap(number -> stored.table(number).stream()).toList();
    boolean folds = tables.isEmpty() ? foldsOthers : tables.stream().allMatch(this::isOfJdbc);
    return view.named(
        qualified(view.name(), name -> foldedIf(folds, name)),
        view.columns().stream().map(name -> foldedIf(folds, name)).toList());
  }

  private Definition.Trigger trigger(Definition.Trigger trigger, TableDefinition table) {
    return trigger
        .with(trigger.source().named(foldedIf(isOfJdbc(table), trigger.name())))
        .with(name(table), trigger.isEnabled());
  }

  /// The body stays as it was written, and so names the parameters without quotes.
  private Definition.Routine function(Definition.Routine function) {
    if (!foldsOthers) {
      return function;
    }
    FunctionSource source =
        function
            .source()
            .mapTypes(
                type ->
                    QUOTED
                        .matcher(type)
                        .replaceAll(
                            name ->
                                Matcher.quoteReplacement(
                                    Identifiers.quotedIfNeeded(folded(name.group(1))))))
            .mapNames(FormerNames::folded);
    return new Definition.Routine(
        function.number(), qualified(function.name()), source, function.comment());
  }
}
