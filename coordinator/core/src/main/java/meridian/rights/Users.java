package meridian.rights;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import meridian.model.ErrorReason;
import meridian.model.Key;

/// The users and roles of a cluster. If there are users, at least one is an administrator, since no
/// other user could create one.
///
/// @param removedMillis for each user whose name is reused, when its previous holder was removed
public record Users(
    SortedMap<String, User> byName,
    SortedMap<String, Role> roles,
    SortedMap<String, Long> removedMillis) {
  public static final Users NONE = new Users(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

  /// Limits the number of users, since every node rereads all of them after any change.
  static final int COUNT_MAX = 10_000;

  private static final int GRANTS_MAX = 1_000;
  private static final int ROLES_MAX = 1_000;
  private static final int ROLES_OF_USER_MAX = 32;
  private static final int TOKENS_MAX = 100;

  /// Limits the total size of a user's or role's prefixes, so that its row fits in one value.
  private static final int PREFIX_BYTES_MAX = 500_000;

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,62}");

  public Users {
    byName = Collections.unmodifiableSortedMap(new TreeMap<>(byName));
    roles = Collections.unmodifiableSortedMap(new TreeMap<>(roles));
    removedMillis = Collections.unmodifiableSortedMap(new TreeMap<>(removedMillis));
  }

  public Optional<User> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /// Returns a user's identifier. A later user of the same name has another one.
  public Optional<String> idOf(String name) {
    return find(name).map(_ -> name + " " + removedMillis.getOrDefault(name, 0L));
  }

  /// Returns the user with an identifier from [#idOf], unless that user has been removed.
  public Optional<User> withId(String id) {
    return find(id.substring(0, Math.max(0, id.indexOf(' '))))
        .filter(user -> idOf(user.name()).equals(Optional.of(id)));
  }

  /// Returns a copy with a new user.
  public Users with(User user) throws BadChange {
    checkName(user.name());
    if (byName.containsKey(user.name())) {
      throw new BadChange("there is a user " + user.name() + " already");
    }
    if (byName.isEmpty() && !user.isAdmin()) {
      throw new BadChange(
          "the first user must be an administrator: only administrators can add users");
    }
    if (byName.size() >= COUNT_MAX) {
      throw new BadChange(
          ErrorReason.LIMIT_EXCEEDED, "a cluster has at most " + COUNT_MAX + " users");
    }
    return changed(user);
  }

  public Users without(String name) throws BadChange {
    SortedMap<String, User> left = new TreeMap<>(byName);
    left.remove(known(name).name());
    if (left.values().stream().noneMatch(User::isAdmin)) {
      throw new BadChange(name + " is the last administrator: add another one first");
    }
    return new Users(left, roles, removedMillis);
  }

  /// Adds an administrator, or replaces the user of that name, whose tokens end.
  public Users withAdministrator(User administrator) throws BadChange {
    return changed(administrator);
  }

  public Users withPassword(String name, String password) throws BadChange {
    return changed(known(name).withPassword(password));
  }

  public Users allow(String name, Collection<Grant> grants) throws BadChange {
    User user = known(name);
    return changed(user.withGrants(user.grants().with(grants)));
  }

  public Users forbid(String name, Collection<Key> prefixes) throws BadChange {
    User user = known(name);
    if (user.isAdmin()) {
      throw new BadChange(name + " is an administrator, who may do everything");
    }
    return changed(user.withGrants(user.grants().revoke(prefixes)));
  }

  /// Gives a user roles.
  public Users assign(String name, Collection<String> roleNames) throws BadChange {
    User user = known(name);
    List<Role> held = new ArrayList<>(user.roles());
    for (String role : roleNames) {
      held.add(knownRole(role));
    }
    return changed(user.withRoles(held));
  }

  /// Takes roles from a user.
  public Users unassign(String name, Collection<String> roleNames) throws BadChange {
    User user = known(name);
    List<Role> held = new ArrayList<>(user.roles());
    for (String role : roleNames) {
      held.remove(knownRole(role));
    }
    return changed(user.withRoles(held));
  }

  /// Adds a token to a user, and removes the user's expired tokens.
  public Users withToken(String name, Token token, long nowMillis) throws BadChange {
    User user = known(name);
    List<Token> tokens = new ArrayList<>(user.tokens());
    tokens.removeIf(old -> old.expiresMillis() <= nowMillis);
    tokens.add(token);
    if (tokens.size() > TOKENS_MAX) {
      throw new BadChange(
          ErrorReason.LIMIT_EXCEEDED, "a user has at most " + TOKENS_MAX + " tokens: revoke some");
    }
    return changed(user.withTokens(tokens));
  }

  public Users withoutToken(String name, String id) throws BadChange {
    User user = known(name);
    List<Token> tokens = new ArrayList<>(user.tokens());
    if (!tokens.removeIf(token -> token.id().equals(id))) {
      throw new BadChange(
          ErrorReason.NOT_FOUND,
          "%s has no token %s: `admin token list` shows the ids".formatted(name, id));
    }
    return changed(user.withTokens(tokens));
  }

  /// Returns a copy with a new role.
  public Users withRole(Role role) throws BadChange {
    checkName(role.name());
    if (byName.isEmpty()) {
      throw new BadChange("there are no users yet: run `meridian init-users` first");
    }
    if (roles.containsKey(role.name())) {
      throw new BadChange("there is a role " + role.name() + " already");
    }
    if (roles.size() >= ROLES_MAX) {
      throw new BadChange(
          ErrorReason.LIMIT_EXCEEDED, "a cluster has at most " + ROLES_MAX + " roles: remove some");
    }
    return changed(role);
  }

  /// Returns a copy without a role, which is also removed from its users.
  public Users withoutRole(String name) throws BadChange {
    SortedMap<String, Role> left = new TreeMap<>(roles);
    left.remove(knownRole(name).name());
    return withRoles(left);
  }

  public Users allowRole(String name, Collection<Grant> grants) throws BadChange {
    return changed(new Role(name, knownRole(name).grants().with(grants)));
  }

  public Users forbidRole(String name, Collection<Key> prefixes) throws BadChange {
    return changed(new Role(name, knownRole(name).grants().revoke(prefixes)));
  }

  private Users withRoles(SortedMap<String, Role> now) {
    SortedMap<String, User> all = new TreeMap<>(byName);
    all.replaceAll(
        (name, user) ->
            user.withRoles(
                user.roleNames().stream().filter(now::containsKey).map(now::get).toList()));
    return new Users(all, now, removedMillis);
  }

  private Role knownRole(String name) throws BadChange {
    return Optional.ofNullable(roles.get(name))
        .orElseThrow(() -> new BadChange(ErrorReason.NOT_FOUND, "there is no role " + name));
  }

  private User known(String name) throws BadChange {
    return find(name)
        .orElseThrow(() -> new BadChange(ErrorReason.NOT_FOUND, "there is no user " + name));
  }

  private Users changed(User user) throws BadChange {
    checkGrants("user", user.grants());
    if (user.roles().size() > ROLES_OF_USER_MAX) {
      throw new BadChange(
          ErrorReason.LIMIT_EXCEEDED,
          "a user has at most " + ROLES_OF_USER_MAX + " roles: merge some");
    }
    SortedMap<String, User> all = new TreeMap<>(byName);
    all.put(user.name(), user);
    return new Users(all, roles, removedMillis);
  }

  private Users changed(Role role) throws BadChange {
    checkGrants("role", role.grants());
    SortedMap<String, Role> all = new TreeMap<>(roles);
    all.put(role.name(), role);
    return withRoles(all);
  }

  private static void checkName(String name) throws BadChange {
    if (!NAME.matcher(name).matches()) {
      throw new BadChange(
          "'%s' is not a valid name: expected 1 to 63 letters, digits, '.', '_', '@' and '-'"
              .formatted(name));
    }
  }

  private static void checkGrants(String whose, Grants grants) throws BadChange {
    int bytes = grants.all().stream().mapToInt(grant -> grant.prefix().size()).sum();
    if (grants.all().size() > GRANTS_MAX || bytes > PREFIX_BYTES_MAX) {
      throw new BadChange(
          ErrorReason.LIMIT_EXCEEDED,
          "a %s has at most %d rights, of %d bytes together: use shorter prefixes"
              .formatted(whose, GRANTS_MAX, PREFIX_BYTES_MAX));
    }
  }

  /// Thrown when a change to users or roles is invalid.
  public static final class BadChange extends Exception {
    private static final long serialVersionUID = 1L;

    private final ErrorReason reason;

    BadChange(String why) {
      this(ErrorReason.INVALID_ARGUMENT, why);
    }

    BadChange(ErrorReason reason, String why) {
      super(why);
      this.reason = reason;
    }

    public ErrorReason reason() {
      return reason;
    }
  }
}
