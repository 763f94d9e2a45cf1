package meridian.server.auth;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.directory.PolledDirectoryValue;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.rights.Grant;
import meridian.rights.Grants;
import meridian.rights.Right;
import meridian.rights.Role;
import meridian.rights.Token;
import meridian.rights.User;
import meridian.rights.Users;
import meridian.txn.MetadataRow;

/// The storage format of users and roles: one JSON row each in the directory. Later releases may
/// add fields, but existing fields keep their meaning.
public final class UserRows implements PolledDirectoryValue.Rows<Users> {
  /// The key that counts changes to users and roles.
  static final Key CHANGES = Key.tuple("users");

  static final String USER = "user";
  private static final String ROLE = "role";

  /// The tag of the rows that record when a user name was last removed. These separate rows outlast
  /// the user.
  public static final String REMOVAL = "removed-user";

  @Override
  public Users read(ReadTransaction tx, long changes) {
    var roles = new TreeMap<String, Role>();
    rows(tx, ROLE).map(UserRows::decodeRole).forEach(role -> roles.put(role.name(), role));
    var users = new TreeMap<String, User>();
    rows(tx, USER).map(row -> user(row, roles)).forEach(user -> users.put(user.name(), user));
    var removals = new TreeMap<String, Long>();
    tx.getAll(users.keySet().stream().map(name -> Key.tuple(REMOVAL, name)).toList())
        .forEach(
            (key, time) ->
                removals.put((String) key.toTuple().get(1), time.asNumber().orElseThrow()));
    return new Users(users, roles, removals);
  }

  private static Stream<Value> rows(ReadTransaction tx, String kind) {
    return tx.scan(KeyRange.prefix(Key.tuple(kind))).stream().map(row -> row.value());
  }

  @Override
  public void write(Transaction tx, Users before, Users after) {
    write(tx, ROLE, before.roles(), after.roles(), role -> encode(role.name(), role.grants()));
    write(tx, USER, before.byName(), after.byName(), UserRows::encode);
    before.byName().keySet().stream()
        .filter(name -> after.find(name).isEmpty())
        .forEach(
            name -> {
              tx.put(Key.tuple(REMOVAL, name), Value.number(System.currentTimeMillis()));
              tx.delete(TicketIssuer.row(name));
            });
  }

  /// Writes the rows that have changed. It compares encoded rows instead of objects, since changing
  /// a role changes its users' objects but not their rows.
  private static <T> void write(
      Transaction tx,
      String kind,
      Map<String, T> before,
      Map<String, T> after,
      Function<T, JsonObject> row) {
    after.forEach(
        (name, now) -> {
          T old = before.get(name);
          if (old == null || !row.apply(old).equals(row.apply(now))) {
            tx.put(Key.tuple(kind, name), Value.utf8(row.apply(now).encode()));
          }
        });
    before.keySet().stream()
        .filter(name -> !after.containsKey(name))
        .forEach(name -> tx.delete(Key.tuple(kind, name)));
  }

  /// Returns the row that a backup would have of a new administrator.
  public static MetadataRow administrator(String name, String password) {
    var user = new User(name, Passwords.hash(password), true, new TreeSet<>());
    return new MetadataRow(
        MetadataRow.USERS,
        USER + " " + name,
        Key.tuple(USER, name),
        Value.utf8(encode(user).encode()));
  }

  private static JsonObject encode(User user) {
    List<JsonObject> tokens =
        user.tokens().stream()
            .map(token -> JsonObject.of("hash", token.hash(), "expires", token.expiresMillis()))
            .toList();
    return encode(user.name(), user.grants())
        .put("password", user.password())
        .put("admin", user.isAdmin())
        .put("roles", new JsonArray(user.roleNames()))
        .put("tokens", new JsonArray(tokens));
  }

  private static JsonObject encode(String name, Grants grants) {
    JsonObject json = new JsonObject().put("name", name);
    for (Right right : Right.values()) {
      List<String> hex =
          grants.prefixes(right).stream()
              .map(prefix -> HexFormat.of().formatHex(prefix.toByteArray()))
              .toList();
      json.put(right.label(), new JsonArray(hex));
    }
    return json;
  }

  /// Reads the row of a role.
  public static Role decodeRole(Value row) {
    JsonObject json = new JsonObject(row.toUtf8());
    return new Role(json.getString("name"), grants(json));
  }

  /// Reads the row of a user, without the user's roles.
  public static User decode(Value row) {
    return user(row, Map.of());
  }

  private static User user(Value row, Map<String, Role> roles) {
    JsonObject json = new JsonObject(row.toUtf8());
    return new User(
        json.getString("name"),
        json.getString("password"),
        json.getBoolean("admin"),
        grants(json),
        each(json, "roles", String.class).filter(roles::containsKey).map(roles::get).toList(),
        each(json, "tokens", JsonObject.class)
            .map(token -> new Token(token.getString("hash"), token.getLong("expires")))
            .toList());
  }

  private static Grants grants(JsonObject json) {
    var grants = new TreeSet<Grant>();
    for (Right right : Right.values()) {
      each(json, right.label(), String.class)
          .forEach(hex -> grants.add(new Grant(right, Key.wrap(HexFormat.of().parseHex(hex)))));
    }
    return new Grants(grants);
  }

  /// Returns the elements of an array field; none if it is missing.
  private static <T> Stream<T> each(JsonObject json, String field, Class<T> type) {
    return json.getJsonArray(field, new JsonArray()).stream().map(type::cast);
  }
}
