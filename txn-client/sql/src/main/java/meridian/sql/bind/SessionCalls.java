package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.sql.lower.Place;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// The functions that read the session, the clock or a sequence.
record SessionCalls(Binder binder) {
  private static final Type NAME = Type.of(Kind.NAME);

  Typed keyword(String name, String precision) {
    if (name.equals("rownum")) {
      return Typed.of(Type.INT8, "ROWNUM()").marked(Sql.Trait.ROW_NUMBER);
    }
    return ofSession(name, List.of())
        .orElseGet(
            () ->
                binder
                    .typedByH2(
                        Calls.checked(name) + "#", List.of(Typed.of(Type.OTHER, "#", precision)))
                    .marked(Sql.Trait.STABLE));
  }

  static Typed sequenceValue(Typed call) {
    return call.marked(Sql.Trait.SEQUENCE).marked(Sql.Trait.VOLATILE);
  }

  Optional<Typed> call(String name, List<Typed> arguments) {
    binder.sequenceReads.note(name, arguments);
    return switch (name) {
      case "now", "transaction_timestamp", "statement_timestamp" ->
          Optional.of(
              name.equals("now") && !binder.isGateway()
                  ? Typed.of(Type.TIMESTAMP.as(Kind.TIMESTAMPTZ), "NOW(#)", arguments)
                      .marked(Sql.Trait.STABLE)
                  // The precision changes nothing, but tells the system catalogs that `now()` was
                  // written.
                  : keyword(
                      "current_timestamp",
                      name.equals("now") && binder.isIn(Place.TABLE) ? "(6)" : ""));
      case "nextval", "currval" -> {
        Typed call =
            Typed.of(
                Type.INT8,
                "#(#)",
                name,
                arguments.stream().map(one -> sequenceName(one, arguments.size() == 1)).toList());
        yield Optional.of(
            name.equals("nextval") ? sequenceValue(call) : call.marked(Sql.Trait.STABLE));
      }
      case "pg_advisory_lock_shared",
          "pg_try_advisory_lock_shared",
          "pg_advisory_xact_lock_shared",
          "pg_try_advisory_xact_lock_shared",
          "pg_advisory_unlock_shared" ->
          throw SqlError.unsupported("the function " + name, "use an exclusive advisory lock");
      case "meridian_effect" -> throw Operators.undefined(name, arguments);
      case "setval" ->
          throw SqlError.unsupported(
              "setval within another expression or statement",
              "select it alone through a gateway, or use ALTER SEQUENCE");
      case "set_config" -> throw SqlError.unsupported("the function " + name, "use SET");
      case "has_database_privilege", "has_schema_privilege", "has_table_privilege" ->
          inCatalog(name, "use SHOW GRANTS");
      // Sizes are unknown. A list of tables shows them as NULL.
      case "pg_relation_size",
          "pg_total_relation_size",
          "pg_table_size",
          "pg_indexes_size",
          "pg_database_size" ->
          inCatalog(name, "count the rows").or(() -> Optional.of(Typed.NULL.cast(Type.INT8)));
      case "obj_description" -> inCatalog(name, "read the column remarks in information_schema");
      default -> ofSession(name, arguments);
    };
  }

  /// Calls a function that locks or notifies.
  Typed effect(String name, Type result, List<Typed> arguments) {
    if (!binder.isIn(Place.STATEMENT)) {
      throw SqlError.unsupported(name + " in a definition", "call it in a query");
    }
    binder.locksRows = true;
    binder.changesRows |= name.equals("pg_notify");
    List<Typed> all = Stream.concat(Stream.of(Typed.string(name)), arguments.stream()).toList();
    // Like nextval, it runs after ORDER BY and LIMIT.
    return sequenceValue(Typed.of(result, "MERIDIAN_EFFECT(#)", all).cast(result));
  }

  /// Leaves a function to the gateway's system catalogs, which replace H2's.
  private Optional<Typed> inCatalog(String name, String remedy) {
    if (!binder.environment.isSystemCatalog()) {
      throw SqlError.unsupported("the function " + name, remedy);
    }
    return Optional.empty();
  }

  /// Without a schema, H2 would take the quotes of `'"s"'` for a part of the name.
  ///
  /// @param isWhole false for H2's form, which has the schema in an argument of its own
  private Typed sequenceName(Typed name, boolean isWhole) {
    if (name.literal().isPresent()) {
      String stored = binder.relationIn(name.literal().get());
      boolean isPlain = stored.matches("[A-Za-z_]\\w*") && !name.literal().get().contains("\"");
      return Typed.string(isPlain ? stored : "main." + Token.quoted(stored));
    }
    if (!binder.environment.names().schemas().equals(List.of("public"))) {
      throw SqlError.unsupported(
          "a computed name of a sequence under this search_path", "write the name as a literal");
    }
    return binder.isGatewayStatement() && isWhole
        ? binder.library("sequence_name", Type.TEXT, binder.casts.text(name))
        : name;
  }

  private List<Typed> schemas() {
    return binder.environment.names().schemas().stream().map(Typed::string).toList();
  }

  private Optional<Typed> ofSession(String name, List<Typed> arguments) {
    Optional<Typed> value =
        binder.environment.session().flatMap(session -> fact(session, name, arguments));
    if (value.isPresent() && !binder.isIn(Place.STATEMENT)) {
      throw SqlError.unsupported(name + " in a definition", "use a literal, or quote the name");
    }
    return value;
  }

  private Optional<Typed> fact(SessionFacts session, String name, List<Typed> arguments) {
    return Optional.ofNullable(
        switch (name) {
          case "user", "current_user", "session_user", "current_role" ->
              Typed.string(session.user()).as(NAME);
          case "current_database", "current_catalog" -> Typed.string(session.database()).as(NAME);
          case "current_schema" ->
              schemas().stream().findFirst().orElse(Typed.NULL.cast(NAME)).as(NAME);
          case "current_schemas" ->
              Typed.of(
                  NAME.array(),
                  "CASE # WHEN TRUE THEN ARRAY[#] WHEN FALSE THEN ARRAY[#] END",
                  arguments,
                  Stream.concat(Stream.of(Typed.string("pg_catalog")), schemas().stream()).toList(),
                  schemas());
          case "version" -> Typed.string("PostgreSQL 15.0 (Meridian)");
          case "pg_backend_pid" -> Constants.number(Integer.toString(session.processId()));
          case "current_setting" -> arguments.isEmpty() ? null : setting(session, arguments);
          default -> null;
        });
  }

  private Typed setting(SessionFacts session, List<Typed> arguments) {
    var branches = new ArrayList<Sql>();
    for (var one : new TreeMap<>(session.settings()).entrySet()) {
      String name = Token.literal(one.getKey().toLowerCase(Locale.ROOT));
      branches.add(Sql.of("WHEN # THEN #", name, Token.literal(one.getValue())));
    }
    return Typed.of(
        Type.TEXT,
        "CAST(CASE LOWER(#1) #2 ELSE CASE WHEN NOT #3 THEN SIGNAL('42704', 'unrecognized configuration parameter \"' || #1 || '\"') END END AS VARCHAR)",
        binder.casts.text(arguments.getFirst()),
        Sql.join(" ", branches),
        arguments.size() > 1 ? binder.coercion.implicit(arguments.get(1), Type.BOOL) : "FALSE");
  }
}
