package meridian.server.etcd;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.model.ErrorReason;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.revision.AtRevision;
import meridian.rights.Right;
import meridian.rights.User;
import meridian.server.etcd.LeaseStore.Lease;
import meridian.txn.ClientMessage.EtcdReply;
import meridian.txn.ClientMessage.EtcdRequest;
import meridian.txn.Entry;
import meridian.txn.InvalidRequest;

/// Runs a user's requests on the rows of etcd's leases and members, which that user may not write
/// itself. A lease's rights are those to all its keys, which only a read can find (rule X37).
///
/// @param database a connection that may write all keys
public record EtcdRequestHandler(Database database, User user) {
  /// The limits of an etcd with default settings.
  public static final long TTL_SECONDS_MIN = 2;

  public static final long TTL_SECONDS_MAX = 9_000_000_000L;

  /// How long a gateway stays in the member list after it has announced itself.
  public static final Duration MEMBER_LIFETIME = Duration.ofSeconds(20);

  private static final int KEYS_PER_REPLY = 250;

  /// @throws InvalidRequest if the request is malformed, or the user lacks a right
  public EtcdReply answer(EtcdRequest request) {
    if (request.ids().isEmpty() || request.ids().size() > EtcdRequest.IDS_MAX) {
      throw new InvalidRequest("the request needs 1 to %d ids".formatted(EtcdRequest.IDS_MAX));
    }
    long id = request.ids().getFirst();
    long revision = 0;
    List<Long> seconds = List.of();
    List<Key> keys = List.of();
    switch (request.action()) {
      case GRANT -> revision = grant(id, request.seconds());
      case RENEW -> {
        revision = database.revisions().recent();
        seconds = renew(request.ids());
      }
      case REVOKE -> revision = revoke(id);
      case LIST_KEYS -> keys = keysFrom(id, EtcdSpace.stored(request.data().unsafeBytes()));
      case CHECK_KEYS -> {
        var _ = database.read(ReadOptions.STRICT, tx -> requireWritable(tx, id));
      }
      case ANNOUNCE -> revision = announce(id, request.data());
    }
    return new EtcdReply(request.id(), revision, seconds, keys);
  }

  private long grant(long id, long seconds) {
    if (seconds < TTL_SECONDS_MIN || seconds > TTL_SECONDS_MAX) {
      throw new InvalidRequest(
          "a lease lasts %d to %d seconds".formatted(TTL_SECONDS_MIN, TTL_SECONDS_MAX));
    }
    OptionalLong clock = LeaseStore.clock(database);
    return revisionOf(
        database
            .revisions()
            .write(
                tx -> {
                  if (tx.get(EtcdLeaseRows.state(id)).isEmpty()) {
                    LeaseStore.grant(tx, id, seconds, clock);
                  }
                  return id;
                }));
  }

  /// As in etcd, a renewal needs no right to the lease's keys.
  private List<Long> renew(List<Long> ids) {
    Database db = database.withReservedKeys();
    long clock = LeaseStore.clock(db).orElse(0);
    Map<Long, Lease> renewed =
        db.transaction(
            tx -> {
              // A renewal has no lane, so nothing else keeps it out of an import (rule K26).
              if (tx.get(EtcdSpace.CLOSED).isPresent()) {
                throw new InvalidRequest(ErrorReason.UNAVAILABLE, EtcdSpace.IS_CLOSED);
              }
              Map<Long, Lease> leases = LeaseStore.findAll(tx, ids);
              leases.values().forEach(lease -> LeaseStore.renew(tx, lease, clock));
              return leases;
            });
    return ids.stream()
        .map(id -> Optional.ofNullable(renewed.get(id)).map(Lease::ttlSeconds).orElse(0L))
        .toList();
  }

  private long revoke(long id) {
    return revisionOf(
        database
            .revisions()
            .write(
                tx -> {
                  LeaseStore.find(tx, id)
                      .ifPresent(
                          lease -> LeaseStore.end(tx, lease, key -> require(Right.WRITE, key)));
                  return id;
                }));
  }

  private List<Key> keysFrom(long id, Key first) {
    KeyRange rows =
        EtcdLeaseRows.attachedTo(id).intersect(KeyRange.from(EtcdLeaseRows.attached(id, first)));
    List<Key> keys =
        database
            .revisions()
            .read(true, tx -> tx.scan(rows).limit(KEYS_PER_REPLY).list())
            .value()
            .stream()
            .map(row -> EtcdLeaseRows.attachedKey(row.key()))
            .toList();
    keys.forEach(key -> require(Right.READ, key));
    return keys;
  }

  private long requireWritable(ReadTransaction tx, long id) {
    if (!user.may(Right.WRITE, KeyRange.prefix(EtcdSpace.KEYS))) {
      for (List<Entry> page : tx.scan(EtcdLeaseRows.attachedTo(id)).pages()) {
        page.forEach(row -> require(Right.WRITE, EtcdLeaseRows.attachedKey(row.key())));
      }
    }
    return id;
  }

  /// Also opens the key space after a restore or recovery, which a reader may not do (rule K26).
  ///
  /// @return the current revision, or 0 while the space is closed
  private long announce(long id, Value member) {
    byte[] prefix = EtcdSpace.MEMBERS.unsafeBytes();
    byte[] row = ByteBuffer.allocate(prefix.length + Long.BYTES).put(prefix).putLong(id).array();
    database.withReservedKeys().put(Key.wrap(row), member, MEMBER_LIFETIME);
    History.retain(database);
    return database.get(EtcdSpace.CLOSED).isPresent() ? 0 : database.revisions().current();
  }

  /// The refusal does not name the key.
  private void require(Right right, Key key) {
    if (!user.may(right, KeyRange.point(key))) {
      throw new InvalidRequest(
          ErrorReason.PERMISSION_DENIED,
          "user %s may not %s all keys of the lease: an administrator can allow it"
              .formatted(user.name(), right.label()));
    }
  }

  private static long revisionOf(AtRevision<?> result) {
    return result.hasWritten() ? result.revision() : 0;
  }
}
