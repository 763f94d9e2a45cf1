package meridian.rights;

import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.SqlSpace;
import meridian.model.UserSpace;

/// A user account.
///
/// @param password the stored password hash; see `Passwords`
/// @param isAdmin whether the user has all rights, and may manage those of others
/// @param grants the user's own grants
/// @param roles the roles whose grants the user also has
public record User(
    String name,
    String password,
    boolean isAdmin,
    Grants grants,
    List<Role> roles,
    List<Token> tokens) {
  /// The identity of every client while the cluster has no users. It has all rights.
  public static final User UNRESTRICTED = new User("anybody", "", true, new TreeSet<>());

  /// The identity of an unknown or removed user in a cluster that has users. It has no rights.
  public static final User UNAUTHENTICATED = new User("", "", false, new TreeSet<>());

  /// A gateway on its own behalf. It has no right to any key (rule X38). No user can have its name.
  public static final User GATEWAY = new User("(gateway)", "", false, new TreeSet<>());

  public User {
    roles = roles.stream().distinct().sorted(Comparator.comparing(Role::name)).toList();
    tokens = List.copyOf(tokens);
  }

  /// Creates a user without roles or tokens.
  public User(String name, String password, boolean isAdmin, SortedSet<Grant> grants) {
    this(name, password, isAdmin, Grants.of(grants), List.of(), List.of());
  }

  public boolean isGateway() {
    return name.equals(GATEWAY.name);
  }

  /// Whether one grant, of this user or of a role, covers all these keys.
  public boolean may(Right right, KeyRange keys) {
    return isGranted(right, keys)
        || SqlSpace.outsideTablespace(keys).filter(plain -> isGranted(right, plain)).isPresent();
  }

  private boolean isGranted(Right right, KeyRange keys) {
    if (isAdmin || grants.cover(right, keys)) {
      return true;
    }
    for (Role role : roles) {
      if (role.grants().cover(right, keys)) {
        return true;
      }
    }
    return false;
  }

  /// Returns the range of a grant, or of a private space, that lets this user write a key. Without
  /// one, it returns all keys, which only an administrator can write.
  KeyRange grantToWrite(Key key) {
    KeyRange point = KeyRange.point(key);
    if (key.startsWith(EtcdLeaseRows.ATTACHED)
        && !may(Right.WRITE, point)
        && EtcdRights.shares(this, Right.WRITE, point)) {
      return grantToWrite(EtcdLeaseRows.attachedKey(key));
    }
    Stream<Key> granted =
        Stream.concat(Stream.of(point), SqlSpace.outsideTablespace(point).stream())
            .flatMap(
                keys ->
                    allGrants().flatMap(some -> some.widest(Right.WRITE, keys.start()).stream()))
            .map(Grant::prefix);
    Stream<Key> own =
        Stream.of(UserSpace.values()).map(space -> space.key(name)).filter(key::startsWith);
    return Stream.concat(own, granted)
        .findFirst()
        .filter(_ -> !isAdmin)
        .map(KeyRange::prefix)
        .orElse(KeyRange.ALL);
  }

  private Stream<Grants> allGrants() {
    return Stream.concat(Stream.of(grants), roles.stream().map(Role::grants));
  }

  /// Whether this user may read at least one key. Any grant suffices, since every right includes
  /// reading.
  boolean mayReadAny() {
    return isAdmin
        || !grants.all().isEmpty()
        || roles.stream().anyMatch(role -> !role.grants().all().isEmpty());
  }

  /// Whether these keys are in the user's private space, which keeps other users from ending the
  /// user's leases (rule X6). A user without any write right has no such space, and so cannot fill
  /// disks.
  boolean owns(KeyRange keys) {
    return Stream.of(UserSpace.values()).anyMatch(space -> space.belongTo(name, keys))
        && allGrants().anyMatch(some -> some.cover(Right.WRITE, KeyRange.NONE));
  }

  /// Whether this user has a right to at least one of etcd's keys.
  boolean usesEtcd(Right right) {
    return may(right, KeyRange.prefix(EtcdSpace.KEYS))
        || allGrants()
            .flatMap(some -> some.all().stream())
            .anyMatch(
                grant ->
                    grant.prefix().startsWith(EtcdSpace.KEYS) && grant.right().includes(right));
  }

  public List<String> roleNames() {
    return roles.stream().map(Role::name).toList();
  }

  /// Returns a copy with a new password and no tokens, since a thief of the old password could have
  /// created some.
  User withPassword(String other) {
    return new User(name, other, isAdmin, grants, roles, List.of());
  }

  User withGrants(Grants other) {
    return new User(name, password, isAdmin, other, roles, tokens);
  }

  User withRoles(List<Role> other) {
    return new User(name, password, isAdmin, grants, other, tokens);
  }

  User withTokens(List<Token> other) {
    return new User(name, password, isAdmin, grants, roles, other);
  }
}
