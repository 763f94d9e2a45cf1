package meridian.sql.engine.functions;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT2;
import static meridian.sql.engine.types.OidType.OID;
import static meridian.sql.engine.types.TextType.NAME;
import static meridian.sql.engine.types.TextType.TEXT;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.SessionFacts;
import meridian.sql.engine.types.SessionServices;
import meridian.sql.engine.types.SessionServices.Right;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.SystemObjects;
import meridian.sql.engine.types.SystemObjects.Kind;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Token;
import org.jspecify.annotations.Nullable;

/// The functions that ask about privileges. Their arguments are an optional user, an object by name
/// or oid, and a list of privileges, of which any suffices. A column has those of its table.
final class PrivilegeFunctions {
  /// The roles that stand for the users who may change definitions.
  private static final Set<String> OWNERS = Set.of("meridian", "pg_database_owner");

  private PrivilegeFunctions() {}

  /// @param object a name or an oid
  /// @param column a name or a number
  private record Question(
      Context context, String user, Object object, Optional<Object> column, String privilege) {
    /// Returns the object's oid, or empty if an oid belongs to none.
    Optional<Integer> find(Kind kind) {
      SystemObjects objects = SystemObjects.of(context);
      if (object instanceof String name) {
        boolean isBare = kind == Kind.SCHEMA || kind == Kind.ROLE;
        return Optional.of(
            objects
                .find(kind, isBare ? Token.quoted(name) : name, context)
                .orElseThrow(() -> objects.undefined(kind, name, context)));
      }
      return Optional.of((Integer) object)
          .filter(oid -> objects.name(kind, oid, context).isPresent());
    }

    boolean onDatabase(Optional<String> name) {
      Right right = privilege.equals("CREATE") ? Right.DEFINE : Right.CONNECT;
      return SessionServices.of(context).hasOnDatabase(user, name, right)
          && !privilege.startsWith("TEMP");
    }
  }

  private interface Answer {
    Optional<Boolean> to(Question question);
  }

  static void declare(Rows rows) {
    String ofColumns = "SELECT|INSERT|UPDATE|REFERENCES";
    Answer onRelation = PrivilegeFunctions::onRelation;
    declare(rows, "has_table_privilege", ofColumns + "|DELETE|TRUNCATE|TRIGGER", onRelation);
    declare(rows, "has_sequence_privilege", "SELECT|UPDATE|USAGE", onRelation);
    declare(rows, "has_any_column_privilege", ofColumns, onRelation);
    declare(rows, "has_column_privilege", ofColumns, onRelation, TEXT);
    declare(rows, "has_column_privilege", ofColumns, onRelation, INT2);
    declare(rows, "has_schema_privilege", "USAGE|CREATE", ofDatabase(Kind.SCHEMA));
    declare(rows, "has_type_privilege", "USAGE", ofDatabase(Kind.TYPE));
    declare(rows, "has_function_privilege", "EXECUTE", ofDatabase(Kind.SIGNATURE));
    declare(
        rows,
        "has_database_privilege",
        "CONNECT|CREATE|TEMP|TEMPORARY",
        asked ->
            Optional.of(
                asked.onDatabase(
                    asked.object() instanceof String name ? Optional.of(name) : Optional.empty())));
    declare(rows, "pg_has_role", "USAGE|MEMBER", PrivilegeFunctions::onRole);
  }

  private static void declare(
      Rows rows, String name, String valid, Answer answer, Type<?>... column) {
    for (List<Type<?>> user : List.<List<Type<?>>>of(List.of(), List.of(NAME), List.of(OID))) {
      for (Type<?> object : List.<Type<?>>of(name.equals("pg_has_role") ? NAME : TEXT, OID)) {
        var parameters = new ArrayList<Type<?>>(user);
        parameters.add(object);
        parameters.addAll(List.of(column));
        parameters.add(TEXT);
        rows.function(name, parameters.toArray(Type<?>[]::new))
            .computes(BOOL, call -> ask(call, user.size(), valid, answer))
            .stable();
      }
    }
  }

  private static @Nullable Boolean ask(Call call, int objectAt, String valid, Answer answer) {
    Context context = call.context();
    Optional<String> user =
        objectAt == 0
            ? Optional.of(SessionFacts.of(context).user())
            : roleName(call.get(0, call.type(0)), context);
    boolean isAllowed = false;
    for (String item : call.get(call.count() - 1, TEXT).toUpperCase(Locale.ROOT).split(",", -1)) {
      String privilege = item.strip().replaceFirst(" WITH (GRANT|ADMIN) OPTION$", "");
      if (!privilege.matches(valid)) {
        throw SqlState.INVALID_PARAMETER_VALUE.error(
            "unrecognized privilege type \"%s\": use %s", item.strip(), valid.replace("|", ", "));
      }
      Object object = call.get(objectAt, call.type(objectAt));
      Optional<Object> column =
          Optional.ofNullable(call.value(objectAt + 1)).filter(_ -> call.count() > objectAt + 2);
      Optional<Boolean> has =
          user.isEmpty()
              ? Optional.of(false)
              : answer.to(new Question(context, user.get(), object, column, privilege));
      if (has.isEmpty()) {
        return null;
      }
      // No right can be passed on: only administrators grant.
      isAllowed |= has.get() && privilege.equals(item.strip());
    }
    return isAllowed;
  }

  private static Optional<String> roleName(Object role, Context context) {
    return role instanceof Integer oid
        ? SystemObjects.of(context)
            .name(Kind.ROLE, oid, context)
            .map(name -> Identifiers.parts(name).getFirst())
        : Optional.of((String) role);
  }

  private static Optional<Boolean> onRelation(Question asked) {
    Right right =
        switch (asked.privilege()) {
          case "SELECT" -> Right.READ;
          case "TRUNCATE", "REFERENCES", "TRIGGER" -> Right.DEFINE;
          default -> Right.WRITE;
        };
    return asked
        .find(Kind.RELATION)
        .filter(oid -> asked.column().map(column -> exists(oid, column, asked)).orElse(true))
        .map(oid -> SessionServices.of(asked.context()).hasOnRelation(asked.user(), oid, right));
  }

  /// Checks the name of a table's column.
  private static boolean exists(int relation, Object column, Question asked) {
    Optional<List<String>> names = SessionServices.of(asked.context()).columns(relation);
    if (column instanceof String name && names.filter(all -> !all.contains(name)).isPresent()) {
      throw SqlState.UNDEFINED_COLUMN.error(
          "column \"%s\" of relation \"%s\" does not exist", name, asked.object());
    }
    return !(column instanceof Number number) || number.intValue() != 0;
  }

  /// Answers for an object that has no privileges apart from those on its database.
  private static Answer ofDatabase(Kind kind) {
    return asked -> asked.find(kind).map(_ -> asked.onDatabase(Optional.empty()));
  }

  private static Optional<Boolean> onRole(Question asked) {
    Optional<String> role = roleName(asked.object(), asked.context());
    if (role.equals(Optional.of(asked.user()))) {
      return Optional.of(true);
    }
    return Optional.of(
        asked.find(Kind.ROLE).isPresent()
            && role.filter(OWNERS::contains).isPresent()
            && SessionServices.of(asked.context())
                .hasOnDatabase(asked.user(), Optional.empty(), Right.DEFINE));
  }
}
