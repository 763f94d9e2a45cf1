package meridian.sql.engine.define;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Temporary;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.functions.FunctionTable;
import meridian.sql.engine.functions.PostgresCatalog;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.system.SystemCatalog;
import meridian.sql.engine.types.SessionServices;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.SchemaStatement.Kind;
import meridian.sql.syntax.SchemaStatement.Signature;
import meridian.sql.syntax.SchemaStatement.Target;
import meridian.sql.syntax.SqlError;

/// Finds the existing objects that a statement names, and fails as PostgreSQL does otherwise.
record Lookup(Draft draft) {
  /// The errors that IF EXISTS turns into notices.
  private static final Set<String> MISSING = Set.of("3F000", "42P01", "42703", "42704", "42883");

  static Kind kindOf(Names.Entry entry) {
    return entry.index().isPresent() ? Kind.INDEX : kindOf(entry.definition());
  }

  static Kind kindOf(Definition definition) {
    return switch (definition) {
      case TableDefinition table ->
          table.isMaterializedView() ? Kind.MATERIALIZED_VIEW : Kind.TABLE;
      case ViewDefinition _ -> Kind.VIEW;
      case Definition.Sequence _ -> Kind.SEQUENCE;
      case Definition.EnumType _, Definition.CompositeType _ -> Kind.TYPE;
      case Definition.Domain _ -> Kind.DOMAIN;
      case Definition.Routine routine ->
          routine.source().isProcedure() ? Kind.PROCEDURE : Kind.FUNCTION;
      case Definition.Trigger _ -> Kind.TRIGGER;
      case Definition.Schema _ -> Kind.SCHEMA;
      case Definition.Extension _, Definition.Citext _ -> Kind.EXTENSION;
      case Definition.Unknown unknown ->
          throw SqlError.unsupported(
              "the format " + unknown.format() + " of " + unknown.name(), "upgrade this program");
      case Definition.Tablespace _, Definition.Comment _, Definition.Dropped _ ->
          throw new IllegalArgumentException("no kind: " + definition);
    };
  }

  /// Returns what a search finds. If it is missing and the statement has IF EXISTS, that is noted.
  <T> Optional<T> optional(boolean ifExists, Supplier<T> search) {
    try {
      return Optional.of(search.get());
    } catch (SqlError missing) {
      draft.failUnless(ifExists && MISSING.contains(missing.state()), missing);
      return Optional.empty();
    }
  }

  /// Finds the object of an ALTER statement. ALTER TABLE applies to every kind of relation.
  void ifFound(Target target, boolean ifExists, Consumer<Part> action) {
    optional(
            ifExists,
            () -> target.kind() == Kind.TABLE ? part(relation(target.name())) : find(target))
        .ifPresent(action);
  }

  Part find(Target target) {
    List<String> name = target.name();
    return switch (target.kind()) {
      case TABLE, VIEW, MATERIALIZED_VIEW, INDEX, SEQUENCE -> part(relation(name, target.kind()));
      case SCHEMA -> {
        if (Temporary.resolved(name.getFirst()).equals(Temporary.SCHEMA)) {
          throw SqlError.unsupported("changing the temporary schema", "use DISCARD TEMP");
        }
        requireSchema(name.getFirst());
        yield named(Definition.Schema.class, name.getFirst())
            .map(Lookup::whole)
            .orElse(Part.PUBLIC);
      }
      case EXTENSION ->
          whole(extension(name.getFirst()).orElseThrow(() -> undefined("extension", name)));
      case TYPE, DOMAIN -> whole(type(name, target.kind()));
      case FUNCTION, PROCEDURE, ROUTINE -> whole(routine(name, target.parameters(), target.kind()));
      case TRIGGER -> whole(trigger(relation(target.table()).definition(), name.getFirst()));
      case COLUMN -> {
        TableDefinition table = table(target.table(), "a comment on this column");
        yield new Part.Column(table.number(), column(table, name.getFirst()).place());
      }
      case CONSTRAINT -> {
        TableDefinition table = table(target.table(), "a comment on this constraint");
        yield new Part.Constraint(table.number(), constraint(table, name.getFirst()).name());
      }
    };
  }

  private static Part whole(Definition definition) {
    return new Part.Whole(definition.number());
  }

  static Part part(Names.Entry entry) {
    long number = entry.definition().number();
    return entry
        .index()
        .<Part>map(index -> new Part.Index(number, index.number()))
        .orElse(new Part.Whole(number));
  }

  <T extends Definition.Auxiliary> Optional<T> named(Class<T> kind, String name) {
    return draft.stored().all(kind).stream().filter(one -> one.name().equals(name)).findFirst();
  }

  Optional<? extends Definition> extension(String name) {
    return name.equals(Definition.Citext.NAME)
        ? draft.stored().all(Definition.Citext.class).stream().findFirst()
        : named(Definition.Extension.class, name);
  }

  void requireSchema(String name) {
    if (name.equals("pg_catalog") || name.equals("information_schema")) {
      throw SqlError.unsupported("a schema change in " + name, "use another schema");
    }
    if (!draft.names().hasSchema(name) && !Temporary.resolved(name).equals(Temporary.SCHEMA)) {
      throw SqlState.INVALID_SCHEMA_NAME.error("schema \"%s\" does not exist", name);
    }
  }

  void requireRole(String name) {
    SessionServices.of(draft.context).requireRole(name);
  }

  private void requireQualifier(List<String> name) {
    if (draft.names().local(name).size() == 2) {
      requireSchema(name.get(name.size() - 2));
    }
  }

  Names.Entry relation(List<String> name) {
    requireQualifier(name);
    if (draft.names().relation(name).isEmpty()) {
      draft.names().rejectComposite(name);
      if (name.size() == 1
          && (SystemCatalog.isSystemRelation(name.getFirst())
              || SystemCatalog.isSystemIndex(name.getFirst()))) {
        throw SqlError.unsupported(
            "changing the system catalog " + name.getFirst(), "name a relation of your own");
      }
    }
    return draft
        .names()
        .relation(name)
        .orElseThrow(
            () ->
                SqlState.UNDEFINED_TABLE
                    .error("relation \"%s\" does not exist", String.join(".", name))
                    .unknown(name.getLast()));
  }

  Names.Entry relation(List<String> name, Kind kind) {
    Names.Entry entry = relation(name);
    if (kindOf(entry) != kind) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "\"%s\" is not %s %s", name.getLast(), kind == Kind.INDEX ? "an" : "a", kind.label());
    }
    return entry;
  }

  /// Finds a table, and not a materialized view.
  TableDefinition table(List<String> name) {
    return (TableDefinition) relation(name, Kind.TABLE).definition();
  }

  /// Finds a table or a materialized view, for a feature that PostgreSQL has for views too.
  TableDefinition table(List<String> name, String feature) {
    Names.Entry entry = relation(name);
    if (kindOf(entry) == Kind.VIEW) {
      throw SqlError.unsupported(feature, "\"" + name.getLast() + "\" is a view");
    }
    return kindOf(entry) == Kind.MATERIALIZED_VIEW
        ? (TableDefinition) entry.definition()
        : table(name);
  }

  Definition type(List<String> name, Kind kind) {
    if ((name.size() == 1 || name.getFirst().equals("pg_catalog"))
        && PostgresCatalog.type(name.getLast()).isPresent()) {
      throw SqlError.unsupported(
          "changing the built-in type " + name.getLast(), "qualify a type of your own");
    }
    requireQualifier(name);
    Definition type = draft.names().type(name).orElseThrow(() -> undefined("type", name));
    if (kind == Kind.DOMAIN && !(type instanceof Definition.Domain)) {
      throw SqlState.WRONG_OBJECT_TYPE.error("\"%s\" is not a domain", name.getLast());
    }
    if (type instanceof Definition.Citext) {
      throw SqlError.unsupported("changing the type citext", "it belongs to its extension");
    }
    if (!(type instanceof Definition.UserType)) {
      throw SqlError.unsupported(
          "changing the row type " + name.getLast(), "change its table or view");
    }
    return type;
  }

  Definition.Routine routine(List<String> name, Optional<Signature> parameters, Kind kind) {
    requireQualifier(name);
    Optional<List<String>> types =
        parameters.map(all -> all.inputs().stream().map(new Routines(draft)::typeText).toList());
    boolean mayHaveOutputs =
        kind != Kind.FUNCTION && parameters.filter(Signature::hasModes).isEmpty();
    List<Definition.Routine> found =
        draft.names().functions(name).stream()
            .filter(
                one ->
                    types
                        .map(wanted -> hasTypes(one.source(), wanted, mayHaveOutputs))
                        .orElse(kind == Kind.ROUTINE || kindOf(one) == kind))
            .toList();
    if (kind != Kind.ROUTINE && found.size() == 1 && kindOf(found.getFirst()) != kind) {
      throw SqlState.WRONG_OBJECT_TYPE.error("%s is not a %s", name.getLast(), kind.label());
    }
    if (found.size() > 1) {
      throw SqlState.AMBIGUOUS_FUNCTION.error("function name \"%s\" is not unique", name.getLast());
    }
    if (found.isEmpty()
        && name.size() == 1
        && !FunctionTable.namedInPostgres(name.getLast()).isEmpty()) {
      throw SqlError.unsupported(
          "changing the built-in function " + name.getLast(), "qualify a function of your own");
    }
    return found.stream()
        .findFirst()
        .orElseThrow(
            () ->
                SqlState.UNDEFINED_FUNCTION.error(
                    "%s %s(%s) does not exist",
                    kind == Kind.PROCEDURE ? "procedure" : "function",
                    String.join(".", name),
                    String.join(", ", types.orElse(List.of()))));
  }

  /// A procedure may also be named with the types of all its parameters.
  private static boolean hasTypes(
      FunctionSource source, List<String> types, boolean mayHaveOutputs) {
    return source.types().equals(types)
        || (mayHaveOutputs
            && source.isProcedure()
            && source.parameters().stream()
                .map(FunctionSource.Parameter::type)
                .toList()
                .equals(types));
  }

  List<Definition.Trigger> triggers(Definition.Named table) {
    return draft.stored().all(Definition.Trigger.class).stream()
        .filter(one -> one.table().equals(table.name()))
        .toList();
  }

  Definition.Trigger trigger(Definition.Named table, String name) {
    return triggers(table).stream()
        .filter(one -> one.name().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                SqlState.UNDEFINED_OBJECT.error(
                    "trigger \"%s\" for table \"%s\" does not exist", name, table.name()));
  }

  static Optional<ColumnDefinition> findColumn(TableDefinition table, String name) {
    return table.columns().stream().filter(one -> one.name().equals(name)).findFirst();
  }

  static ColumnDefinition column(TableDefinition table, String name) {
    return findColumn(table, name)
        .orElseThrow(
            () ->
                Naming.isSystemColumn(name)
                    ? SqlError.unsupported("the system column " + name, "name a column of your own")
                    : SqlState.UNDEFINED_COLUMN
                        .error(
                            "column \"%s\" of relation \"%s\" does not exist", name, table.name())
                        .unknown(name));
  }

  static List<Integer> places(TableDefinition table, List<String> columns) {
    return columns.stream().map(name -> column(table, name).place()).toList();
  }

  static Optional<ConstraintDefinition> findConstraint(TableDefinition table, String name) {
    return table.constraints().stream().filter(one -> Names.of(one).equals(name)).findFirst();
  }

  static ConstraintDefinition constraint(TableDefinition table, String name) {
    return findConstraint(table, name)
        .orElseThrow(
            () ->
                SqlState.UNDEFINED_OBJECT.error(
                    "constraint \"%s\" of relation \"%s\" does not exist", name, table.name()));
  }

  private static SqlError undefined(String kind, List<String> name) {
    return SqlState.UNDEFINED_OBJECT.error(
        "%s \"%s\" does not exist", kind, String.join(".", name));
  }
}
