package meridian.http;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.config.ClusterFile;
import meridian.host.DirectoryServices;
import meridian.login.Caller;
import meridian.login.Secrets;
import meridian.login.UserChanges;
import meridian.login.UserStore;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.rights.Grant;
import meridian.rights.Grants;
import meridian.rights.Right;
import meridian.rights.Role;
import meridian.rights.Token;
import meridian.rights.User;
import meridian.rights.Users;
import meridian.storage.Feature;

/// The [Operations] on users, roles and tokens, and who may ask for each. `GET /users`, `/roles`
/// and `/tokens` list them. `POST /users/NAME/add` and its like change one, as the JSON in the body
/// says. They wait for the directory, so they are not for an event loop.
public final class UserOperations {
  public static final String PASSWORD = "password";

  private static final Pattern LIST = Pattern.compile("/(?<kind>users|roles|tokens)");
  private static final Pattern CHANGE = Pattern.compile(LIST + "/(?<name>[^/]*)/(?<verb>[^/]*)");
  private static final String ROLES = "roles";
  private static final Duration TOKEN_LIFE_MAX = Duration.ofDays(366);

  /// The caller has no right to an operation.
  static final class Forbidden extends Exception {
    private static final long serialVersionUID = 1L;

    Forbidden(String why) {
      super(why);
    }

    static Forbidden notAdmin(User user) {
      return new Forbidden(user.name() + " is not an administrator");
    }
  }

  private final DirectoryServices directory;

  UserOperations(DirectoryServices directory) {
    this.directory = directory;
  }

  static boolean isList(String path) {
    return LIST.matcher(path).matches();
  }

  static boolean isChange(String path) {
    return CHANGE.matcher(path).matches();
  }

  /// Answers a request for a list or a change.
  ///
  /// @throws IllegalArgumentException if the request is wrong
  String answer(Caller caller, String path, Buffer body) throws Forbidden {
    Matcher parts = CHANGE.matcher(path);
    if (!parts.matches()) {
      return new JsonArray(list(caller.user(), path.substring(1))).encodePrettily();
    }
    String name = URLDecoder.decode(parts.group("name"), StandardCharsets.UTF_8);
    String operation = parts.group("kind") + "/" + parts.group("verb");
    try {
      JsonObject said = body.length() == 0 ? new JsonObject() : body.toJsonObject();
      authorize(caller, operation, name, said);
      return carryOut(operation, name, said);
    } catch (Users.BadChange | IOException | ClassCastException | DecodeException wrong) {
      throw new IllegalArgumentException(wrong.getMessage(), wrong);
    }
  }

  private static void authorize(Caller caller, String operation, String name, JsonObject said)
      throws Forbidden {
    if (operation.equals("tokens/add") && caller.token().isPresent()) {
      throw new Forbidden("a token cannot make another: log in by password or certificate");
    }
    User user = caller.user();
    boolean isOwnPassword = operation.equals("users/password") && name.equals(user.name());
    if (isOwnPassword && !user.isAdmin() && !caller.isByPassword()) {
      // A stolen token or certificate would become a login that neither expires nor is revoked.
      throw new Forbidden("to change your password, log in with the current one");
    }
    boolean isOwnBusiness =
        switch (operation) {
          case "tokens/add", "tokens/revoke", "users/password" -> name.equals(user.name());
          case "users/allow", "roles/allow" ->
              roles(said).isEmpty()
                  && administers(user, grants(said).stream().map(Grant::prefix).toList());
          case "users/forbid", "roles/forbid" ->
              roles(said).isEmpty() && administers(user, prefixes(said));
          default -> false;
        };
    if (!isOwnBusiness && !user.isAdmin()) {
      throw Forbidden.notAdmin(user);
    }
  }

  private static boolean administers(User user, List<Key> prefixes) {
    return !prefixes.isEmpty()
        && prefixes.stream().allMatch(prefix -> user.may(Right.ADMIN, KeyRange.prefix(prefix)));
  }

  private String carryOut(String operation, String name, JsonObject said)
      throws IOException, Users.BadChange {
    if (operation.equals("tokens/add")) {
      return issue(name, said);
    }
    boolean needsRoles =
        !operation.startsWith("users/")
            || !roles(said).isEmpty()
            || !texts(said, Right.ADMIN.label()).isEmpty();
    Users after =
        directory.change(needsRoles ? Feature.ROLES : Feature.USERS, change(operation, name, said));
    StringBuilder answer = new StringBuilder(name + ": done");
    if (operation.equals("users/forbid")) {
      for (Key prefix : prefixes(said)) {
        if (after.find(name).orElse(User.NOBODY).may(Right.READ, KeyRange.prefix(prefix))) {
          answer.append(
              "\n%s still reaches %s, by a role or a shorter prefix".formatted(name, prefix));
        }
      }
    }
    return answer.toString();
  }

  private UserStore.Change change(String operation, String name, JsonObject said) {
    List<Grant> grants = grants(said);
    List<Key> prefixes = prefixes(said);
    List<String> roles = roles(said);
    return switch (operation) {
      case "users/init" -> init(name, text(said, PASSWORD));
      case "users/add" -> {
        boolean isAdmin = Boolean.TRUE.equals(said.getBoolean("admin"));
        UserStore.Change add = UserChanges.add(name, text(said, PASSWORD), isAdmin, grants);
        yield users -> add.apply(users).assign(name, roles);
      }
      case "users/remove" -> users -> users.without(name);
      case "users/password" -> UserChanges.password(name, text(said, PASSWORD));
      case "users/allow" -> users -> users.allow(name, grants).assign(name, roles);
      case "users/forbid" -> users -> users.forbid(name, prefixes).unassign(name, roles);
      case "roles/add" -> users -> users.withRole(new Role(name, Grants.of(grants)));
      case "roles/remove" -> users -> users.withoutRole(name);
      case "roles/allow" -> users -> users.allowRole(name, grants);
      case "roles/forbid" -> users -> users.forbidRole(name, prefixes);
      case "tokens/revoke" -> users -> users.withoutToken(name, text(said, "id"));
      default ->
          throw new IllegalArgumentException(
              "'" + operation + "' is not known: `meridian admin --help` lists what is");
    };
  }

  /// An open cluster has the administrator already if an operator who was locked out has opened it.
  private UserStore.Change init(String name, String password) {
    if (directory.store().areThereUsers()) {
      throw new IllegalArgumentException(
          "this cluster has users already: add more with `meridian admin user add`");
    }
    UserStore.Change add = UserChanges.add(name, password, true, List.of());
    return users ->
        users.find(name).filter(User::isAdmin).isPresent()
            ? UserChanges.password(name, password).apply(users)
            : add.apply(users);
  }

  private String issue(String name, JsonObject said) throws IOException, Users.BadChange {
    long lifeMillis = Optional.ofNullable(said.getLong("millis")).orElse(0L);
    if (lifeMillis <= 0 || lifeMillis > TOKEN_LIFE_MAX.toMillis()) {
      throw new IllegalArgumentException(
          "a token lasts from 1ms to %dd: ask for a time between"
              .formatted(TOKEN_LIFE_MAX.toDays()));
    }
    long now = System.currentTimeMillis();
    String secret = Secrets.draw();
    Token token = new Token(Secrets.hash(secret), now + lifeMillis);
    directory.change(Feature.ROLES, users -> users.withToken(name, token, now));
    return describe(name, token).put("token", secret).encode();
  }

  private List<JsonObject> list(User asker, String kind) throws Forbidden {
    Users users = directory.store().users().orElse(Users.NONE);
    if (kind.equals("tokens")) {
      return users.byName().values().stream()
          .filter(user -> asker.isAdmin() || user.name().equals(asker.name()))
          .flatMap(user -> user.tokens().stream().map(token -> describe(user.name(), token)))
          .toList();
    }
    if (!asker.isAdmin()) {
      throw Forbidden.notAdmin(asker);
    }
    return kind.equals(ROLES)
        ? users.roles().values().stream().map(role -> describe(role.name(), role.grants())).toList()
        : users.byName().values().stream().map(UserOperations::describe).toList();
  }

  private static JsonObject describe(User user) {
    return describe(user.name(), user.grants())
        .put("admin", user.isAdmin())
        .put(ROLES, new JsonArray(user.roleNames()));
  }

  private static JsonObject describe(String name, Grants grants) {
    JsonObject json = new JsonObject().put("name", name);
    for (Right right : Right.values()) {
      json.put(
          right.label(),
          new JsonArray(grants.prefixes(right).stream().map(Key::toString).toList()));
    }
    return json;
  }

  private static JsonObject describe(String name, Token token) {
    String expires = Instant.ofEpochMilli(token.expiresMillis()).toString();
    return JsonObject.of("name", name, "id", token.id(), "expires", expires);
  }

  private static List<Grant> grants(JsonObject said) {
    List<Grant> grants = new ArrayList<>();
    for (Right right : Right.values()) {
      for (String text : texts(said, right.label())) {
        Key prefix = prefix(text);
        if (prefix.size() > Limits.KEY_BYTES_MAX) {
          throw new IllegalArgumentException(
              "the prefix has %d bytes, and no key more than %d: use a shorter one"
                  .formatted(prefix.size(), Limits.KEY_BYTES_MAX));
        }
        grants.add(new Grant(right, prefix));
      }
    }
    return grants;
  }

  private static List<Key> prefixes(JsonObject said) {
    return texts(said, "prefixes").stream().map(UserOperations::prefix).toList();
  }

  private static Key prefix(String text) {
    try {
      return ClusterFile.key(text);
    } catch (IllegalArgumentException wrong) {
      throw new IllegalArgumentException(
          "'" + text + "' is no prefix: after 0x want two hexadecimal digits for each byte", wrong);
    }
  }

  private static List<String> roles(JsonObject said) {
    return texts(said, ROLES);
  }

  private static String text(JsonObject said, String field) {
    return Optional.ofNullable(said.getString(field)).orElse("");
  }

  private static List<String> texts(JsonObject said, String field) {
    if (said.getValue(field, new JsonArray()) instanceof JsonArray list
        && list.stream().allMatch(String.class::isInstance)) {
      return list.stream().map(String.class::cast).toList();
    }
    throw new IllegalArgumentException(field + " wants a list of texts");
  }
}
