package meridian.server.http;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import meridian.admin.AdminException;
import meridian.admin.RoleInfo;
import meridian.admin.Routes;
import meridian.admin.TokenInfo;
import meridian.admin.UserInfo;
import meridian.admin.UserRequest;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.KeyText;
import meridian.rights.Grant;
import meridian.rights.Grants;
import meridian.rights.Right;
import meridian.rights.Role;
import meridian.rights.Token;
import meridian.rights.User;
import meridian.rights.Users;
import meridian.server.auth.Caller;
import meridian.server.auth.Secrets;
import meridian.server.auth.UserChanges;
import meridian.server.auth.UserStore;
import meridian.server.host.DirectoryServices;
import meridian.storage.Feature;

/// Admin routes for users, roles and tokens.
final class UserRoutes {
  private static final Duration TOKEN_LIFE_MAX = Duration.ofDays(366);

  private final DirectoryServices directory;

  UserRoutes(DirectoryServices directory) {
    this.directory = directory;
  }

  void register(Handlers handlers) {
    handlers.blocking(
        Routes.USERS,
        (_, _) -> current().byName().values().stream().map(UserRoutes::userInfo).toList());
    handlers.blocking(Routes.INIT_USERS, (_, request) -> init(request));
    handlers.blocking(
        Routes.ADD_USER,
        (_, request) -> apply(request, feature(request.rights()), addition(request)));
    handlers.blocking(Routes.ADD_USER_ONCE, (_, request) -> addOnce(request));
    handlers.blocking(
        Routes.REMOVE_USER,
        (_, request) -> apply(request, Feature.USERS, users -> users.without(request.name())));
    handlers.blocking(Routes.SET_PASSWORD, this::setPassword);
    handlers.blocking(Routes.ALLOW_USER, (_, request) -> allow(request));
    handlers.blocking(Routes.FORBID_USER, (_, request) -> forbid(request));

    handlers.blocking(
        Routes.ROLES,
        (_, _) -> current().roles().values().stream().map(UserRoutes::roleInfo).toList());
    handlers.blocking(Routes.ADD_ROLE, (_, request) -> addRole(request));
    handlers.blocking(
        Routes.REMOVE_ROLE,
        (_, request) -> apply(request, Feature.ROLES, users -> users.withoutRole(request.name())));
    handlers.blocking(Routes.ALLOW_ROLE, (_, request) -> allowRole(request));
    handlers.blocking(Routes.FORBID_ROLE, (_, request) -> forbidRole(request));

    handlers.blocking(Routes.TOKENS, (caller, _) -> tokens(caller.user()));
    handlers.blocking(Routes.ADD_TOKEN, this::addToken);
    handlers.blocking(
        Routes.REVOKE_TOKEN,
        (_, request) ->
            apply(
                request, Feature.ROLES, users -> users.withoutToken(request.name(), request.id())));
  }

  /// Creates the first administrator and enables authentication. If that user exists, because a
  /// locked-out operator has disabled authentication, resets the password instead.
  private String init(UserRequest.Password request) throws AdminException {
    if (directory.store().areThereUsers()) {
      throw new IllegalArgumentException(
          "this cluster has users already: add more with `meridian admin user add`");
    }
    Optional<String> refusal = directory.firstUserRefusal();
    if (refusal.isPresent()) {
      throw new AdminException(ErrorReason.UNAVAILABLE, refusal.get());
    }
    String name = request.name();
    UserStore.Change add = UserChanges.add(name, request.password(), true, List.of());
    return apply(
        request,
        Feature.USERS,
        users ->
            users.find(name).filter(User::isAdmin).isPresent()
                ? UserChanges.password(name, request.password()).apply(users)
                : add.apply(users));
  }

  /// Lets a deployment repeat its initial setup without undoing a removal.
  private String addOnce(UserRequest.AddUser request) throws AdminException {
    String name = request.name();
    UserStore.Change add = addition(request);
    // A removal that `wasRemoved` misses is later than `users`, and so conflicts with this change.
    Users after =
        commit(
            feature(request.rights()),
            users ->
                users.find(name).isPresent() || directory.store().wasRemoved(name)
                    ? users
                    : add.apply(users));
    return name
        + (after.find(name).isPresent() ? ": done" : " was removed, and is not added again");
  }

  private static UserStore.Change addition(UserRequest.AddUser request) {
    UserStore.Change add =
        UserChanges.add(
            request.name(),
            request.password(),
            request.admin(),
            GrantPrefixes.granted(request.rights()));
    return users -> add.apply(users).assign(request.name(), request.roles());
  }

  private String setPassword(Caller caller, UserRequest.Password request) throws AdminException {
    if (!caller.user().isAdmin() && !caller.isByPassword()) {
      // Require a password login, or a stolen token or certificate could be turned into a login
      // that survives its expiry and revocation.
      throw new AdminException(
          ErrorReason.PERMISSION_DENIED, "to change your password, log in with the current one");
    }
    return apply(request, Feature.USERS, UserChanges.password(request.name(), request.password()));
  }

  private String allow(UserRequest.Allow request) throws AdminException {
    List<Grant> grants = GrantPrefixes.granted(request);
    return apply(
        request,
        feature(request),
        users -> users.allow(request.name(), grants).assign(request.name(), request.roles()));
  }

  private String forbid(UserRequest.Forbid request) throws AdminException {
    requireRevocation(request);
    String name = request.name();
    List<Key> prefixes = GrantPrefixes.revoked(request);
    Users after =
        commit(
            request.roles().isEmpty() ? Feature.USERS : Feature.ROLES,
            users -> users.forbid(name, prefixes).unassign(name, request.roles()));
    User user = after.find(name).orElse(User.UNAUTHENTICATED);
    return prefixes.stream()
        .filter(prefix -> user.may(Right.READ, KeyRange.prefix(prefix)))
        .map(
            prefix ->
                "\n%s can still access %s, through a role or a shorter prefix"
                    .formatted(name, prefix))
        .collect(Collectors.joining("", name + ": done", ""));
  }

  private String addRole(UserRequest.Allow request) throws AdminException {
    requireNoRoles(request.roles());
    Grants grants = Grants.of(GrantPrefixes.granted(request));
    return apply(request, Feature.ROLES, users -> users.withRole(new Role(request.name(), grants)));
  }

  private String allowRole(UserRequest.Allow request) throws AdminException {
    requireNoRoles(request.roles());
    List<Grant> grants = GrantPrefixes.granted(request);
    return apply(request, Feature.ROLES, users -> users.allowRole(request.name(), grants));
  }

  private String forbidRole(UserRequest.Forbid request) throws AdminException {
    requireNoRoles(request.roles());
    requireRevocation(request);
    List<Key> prefixes = GrantPrefixes.revoked(request);
    return apply(request, Feature.ROLES, users -> users.forbidRole(request.name(), prefixes));
  }

  private static void requireRevocation(UserRequest.Forbid request) {
    if (request.prefixes().isEmpty() && request.roles().isEmpty()) {
      throw new IllegalArgumentException(
          "nothing to revoke: the JSON body has no 'prefixes' or 'roles'");
    }
  }

  private static void requireNoRoles(List<String> roles) {
    if (!roles.isEmpty()) {
      throw new IllegalArgumentException("only users have roles");
    }
  }

  private List<TokenInfo> tokens(User caller) {
    return current().byName().values().stream()
        .filter(user -> caller.isAdmin() || user.name().equals(caller.name()))
        .flatMap(
            user ->
                user.tokens().stream()
                    .map(token -> tokenInfo(user.name(), token, Optional.empty())))
        .toList();
  }

  private TokenInfo addToken(Caller caller, UserRequest.AddToken request) throws AdminException {
    if (caller.isDelegated()) {
      throw new AdminException(
          ErrorReason.PERMISSION_DENIED,
          "a token cannot create another: log in by password or certificate");
    }
    if (request.millis() <= 0 || request.millis() > TOKEN_LIFE_MAX.toMillis()) {
      throw new IllegalArgumentException(
          "a token's lifetime must be from 1ms to %dd".formatted(TOKEN_LIFE_MAX.toDays()));
    }
    long now = directory.logins().nowMillis();
    String secret = Secrets.generate();
    Token token = new Token(Secrets.hash(secret), now + request.millis());
    commit(Feature.ROLES, users -> users.withToken(request.name(), token, now));
    return tokenInfo(request.name(), token, Optional.of(secret));
  }

  private String apply(UserRequest request, Feature feature, UserStore.Change change)
      throws AdminException {
    commit(feature, change);
    return request.name() + ": done";
  }

  private Users commit(Feature feature, UserStore.Change change) throws AdminException {
    AtomicBoolean hasRun = new AtomicBoolean();
    try {
      return directory.change(
          feature,
          users -> {
            hasRun.set(true);
            return change.apply(users);
          });
    } catch (Users.BadChange invalid) {
      throw new AdminException(
          ErrorReason.INVALID_ARGUMENT, String.valueOf(invalid.getMessage()), invalid);
    } catch (IOException notEnabled) {
      // This error can arise before the commit, when the required feature is checked, or after the
      // commit, when the feature is enabled. If the change function has run, the change may
      // therefore have committed, so report an unknown outcome.
      String message = String.valueOf(notEnabled.getMessage());
      throw hasRun.get()
          ? AdminException.unconfirmed(true, message)
          : new AdminException(ErrorReason.UNAVAILABLE, message, notEnabled);
    }
  }

  private Users current() {
    return directory.store().users().orElse(Users.NONE);
  }

  private static Feature feature(UserRequest.Allow rights) {
    return rights.roles().isEmpty() && rights.adminOf().isEmpty() ? Feature.USERS : Feature.ROLES;
  }

  private static UserInfo userInfo(User user) {
    return new UserInfo(
        user.name(),
        prefixes(user.grants(), Right.READ),
        prefixes(user.grants(), Right.WRITE),
        prefixes(user.grants(), Right.ADMIN),
        user.isAdmin(),
        user.roleNames());
  }

  private static RoleInfo roleInfo(Role role) {
    return new RoleInfo(
        role.name(),
        prefixes(role.grants(), Right.READ),
        prefixes(role.grants(), Right.WRITE),
        prefixes(role.grants(), Right.ADMIN));
  }

  private static TokenInfo tokenInfo(String name, Token token, Optional<String> secret) {
    return new TokenInfo(
        name, token.id(), Instant.ofEpochMilli(token.expiresMillis()).toString(), secret);
  }

  private static List<String> prefixes(Grants grants, Right right) {
    return grants.prefixes(right).stream().map(KeyText::format).toList();
  }
}
