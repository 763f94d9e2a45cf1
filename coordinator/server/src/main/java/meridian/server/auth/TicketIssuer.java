package meridian.server.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.model.Key;
import meridian.model.Value;
import meridian.rights.User;
import meridian.txn.ClientMessage.Tickets;

/// Issues and opens [Ticket]s (rule K29). Each user of tickets has a row in the directory, which no
/// backup includes. A ticket never holds a password, but a *stand-in* that is derived from it.
///
/// All methods may wait for the directory, and are thread-safe.
public final class TicketIssuer {
  /// A brief ticket lasts for two to three of these periods. Those of one period are equal.
  private static final long PERIOD_MILLIS = Duration.ofMinutes(5).toMillis();

  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int USERS_MAX = 10_000;

  /// @param key random; it encrypts the user's tickets, and salts the stand-in
  /// @param verifier recognizes the stand-in; empty until a password has been given
  private record Row(String key, String verifier) {
    static Row decode(Value stored) {
      String[] parts = stored.toUtf8().split(" ", 2);
      return new Row(parts[0], parts[1]);
    }

    Value encode() {
      return Value.utf8(key + " " + verifier);
    }
  }

  /// A genuine ticket, which may have expired.
  ///
  /// @param holder the login that the ticket's secret alone would give
  record Opened(Ticket ticket, Caller holder) {}

  private final Supplier<Database> directory;

  /// The rows as last read, by user. They spare most logins a read, and outlast an outage.
  private final Cache<String, Row> rows = Caffeine.newBuilder().maximumSize(USERS_MAX).build();

  /// The stand-ins by key and password hash, since deriving one is slow.
  private final Cache<List<String>, String> standIns =
      Caffeine.newBuilder().maximumSize(USERS_MAX).build();

  public TicketIssuer(Supplier<Database> directory) {
    this.directory = directory;
  }

  static Key row(String name) {
    return Key.tuple("ticket-key", name);
  }

  /// @param given the password, token or ticket with which the caller has logged in
  /// @param isGateway whether the client may get a ticket that outlasts the one it has presented
  public Tickets issue(long id, Caller caller, String given, boolean isGateway, long nowMillis) {
    User user = caller.user();
    Row row = read(user).orElseGet(() -> create(user));
    String secret;
    if (caller.isByTicket()) {
      secret = open(user, given).orElseThrow().ticket().secret();
    } else {
      secret = caller.token().isPresent() ? given : standIn(user, row, given);
    }
    long end = Math.min((nowMillis / PERIOD_MILLIS + 3) * PERIOD_MILLIS, caller.endMillis());
    String brief = new Ticket(secret, end).seal(user, row.key());
    String lasting = isGateway ? new Ticket(secret, Long.MAX_VALUE).seal(user, row.key()) : brief;
    return new Tickets(id, brief, lasting, end - nowMillis);
  }

  /// Returns empty unless the text is a ticket of this user whose password or token still exists.
  Optional<Opened> open(User user, String text) {
    return Optional.ofNullable(rows.getIfPresent(user.name()))
        .flatMap(cached -> open(user, cached, text))
        .or(() -> read(user).flatMap(current -> open(user, current, text)));
  }

  private static Optional<Opened> open(User user, Row row, String text) {
    return Ticket.open(user, row.key(), text)
        .flatMap(
            ticket ->
                (row.verifier().equals(verifier(user, ticket.secret()))
                        ? Optional.of(Caller.of(user))
                        : Caller.withToken(user, ticket.secret()))
                    .map(holder -> new Opened(ticket, holder)));
  }

  /// Covers the password hash, so that the stand-in for an earlier password is of no use.
  private static String verifier(User user, String standIn) {
    return Secrets.hash(standIn + user.password());
  }

  private String standIn(User user, Row row, String password) {
    String standIn =
        standIns.get(List.of(row.key(), user.password()), _ -> derive(password, row.key()));
    var wanted = new Row(row.key(), verifier(user, standIn));
    if (!wanted.equals(row)) {
      var _ = database().put(row(user.name()), wanted.encode());
      rows.put(user.name(), wanted);
    }
    return standIn;
  }

  /// One at a time, since each takes 19 MiB.
  private synchronized String derive(String password, String salt) {
    return Passwords.derive(password, salt);
  }

  private Optional<Row> read(User user) {
    try {
      Optional<Row> found = database().get(row(user.name()), ReadOptions.STRICT).map(Row::decode);
      rows.asMap().compute(user.name(), (_, _) -> found.orElse(null));
      return found;
    } catch (MeridianException unreachable) {
      return Optional.of(
          Optional.ofNullable(rows.getIfPresent(user.name())).orElseThrow(() -> unreachable));
    }
  }

  private Row create(User user) {
    Key key = row(user.name());
    Value fresh = new Row(Secrets.generate(), "").encode();
    return Row.decode(
        database()
            .transaction(
                tx -> {
                  Value stored = tx.get(key).orElse(fresh);
                  tx.put(key, stored);
                  return stored;
                }));
  }

  private Database database() {
    return directory.get().withTimeout(TIMEOUT);
  }
}
