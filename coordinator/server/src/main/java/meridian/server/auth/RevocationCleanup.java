package meridian.server.auth;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.control.PeriodicTask;
import meridian.directory.CachedDirectoryValue;
import meridian.model.Complaint;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseId;
import meridian.model.LeaseSpace;
import meridian.model.Lifetime;
import meridian.model.ShardMap;
import meridian.model.UserSpace;
import meridian.model.Write;
import meridian.rights.Right;
import meridian.rights.User;
import meridian.rights.Users;
import meridian.txn.Entry;

/// Cleans up after rights are revoked. It ends each lease on a key that its owner may no longer
/// write, so that a lock does not outlive the right to it (rule X6). It also deletes a removed
/// user's stored request results. The directory's leader runs it after its election, and after each
/// change of rights.
public final class RevocationCleanup {
  /// Which runs of this periodic task check all leases; run 0 is the first after a change of
  /// rights. The check is repeated because a node that has not yet received the change can still
  /// grant locks under the old rights.
  private static final Set<Long> CHECKING_RUNS = Set.of(0L, 4L, 20L, 140L);

  private final UserStore store;
  private final Supplier<Database> data;
  private final Supplier<ShardMap> map;
  private final BooleanSupplier leadsDirectory;
  private final Set<String> removed = new TreeSet<>();
  private Users known = Users.NONE;
  private long runs;

  /// @param data supplies a connection with access to the keys of all users
  public RevocationCleanup(
      UserStore store,
      Supplier<Database> data,
      Supplier<ShardMap> map,
      BooleanSupplier leadsDirectory) {
    this.store = store;
    this.data = data;
    this.map = map;
    this.leadsDirectory = leadsDirectory;
  }

  public PeriodicTask chore() {
    return new PeriodicTask("revocation", CachedDirectoryValue.INTERVAL, this::run);
  }

  private void run() {
    Users before = known;
    known = store.users().orElse(Users.NONE);
    if (known.byName().isEmpty() || !leadsDirectory.getAsBoolean()) {
      runs = 0;
      removed.clear();
      return;
    }
    if (!known.equals(before)) {
      before.byName().values().forEach(user -> compare(user, before));
    }
    if (CHECKING_RUNS.contains(runs)) {
      var pass = new ShardFailureIsolator(map.get());
      pass.attempt(
          KeyRange.prefix(UserSpace.LEASED_KEYS.root()),
          part -> data.get().scanInPieces(part).pages().forEach(page -> check(page, pass)));
      removed.removeIf(
          user ->
              pass.attempt(KeyRange.prefix(UserSpace.RECEIPTS.key(user)), this::deleteReceipts));
      pass.requireComplete();
    }
    runs++;
  }

  private void compare(User old, Users before) {
    String name = old.name();
    Optional<User> now =
        known
            .find(name)
            .filter(
                _ ->
                    Objects.equals(
                        before.removedMillis().get(name), known.removedMillis().get(name)));
    if (now.isEmpty()) {
      removed.add(name);
    }
    if (now.filter(user -> user.grants().equals(old.grants()) && user.roles().equals(old.roles()))
        .isEmpty()) {
      runs = 0;
    }
  }

  private void check(List<Entry> attachments, ShardFailureIsolator pass) {
    // Read the users after the keys, so that the list includes the rights with which these keys
    // were written.
    Users users = store.read();
    for (Entry attachment : attachments) {
      Key key = Key.wrap(attachment.value().unsafeBytes());
      leaseOf(attachment.key())
          .filter(
              _ ->
                  Complaint.about(new Write.Delete(key))
                      .isEmpty()) // skip invalid keys: users write these rows
          .filter(
              lease ->
                  isOfRemovedUser(lease, attachment, users)
                      || !users
                          .find(lease.owner())
                          .orElse(User.UNAUTHENTICATED)
                          .may(Right.WRITE, KeyRange.point(key)))
          .filter(lease -> holds(lease, key, pass))
          .ifPresent(lease -> expire(lease, pass));
    }
  }

  /// Whether the owner's name has passed to another user since the key was written.
  private static boolean isOfRemovedUser(LeaseId lease, Entry attachment, Users users) {
    return attachment.version().orElseThrow().millis()
        <= users.removedMillis().getOrDefault(lease.owner(), 0L);
  }

  private boolean holds(LeaseId lease, Key key, ShardFailureIsolator pass) {
    return pass.read(key, () -> data.get().lifetime(key))
        .equals(Optional.of(new Lifetime.Leased(lease)));
  }

  private void expire(LeaseId lease, ShardFailureIsolator pass) {
    pass.attempt(KeyRange.point(LeaseSpace.state(lease)), _ -> data.get().leases().expire(lease));
  }

  /// Returns the lease of a row that attaches a key to a lease. Empty for other rows, and for a
  /// lease granted before the cluster had users.
  private static Optional<LeaseId> leaseOf(Key attachment) {
    if (!LeaseSpace.contains(attachment)) {
      return Optional.empty();
    }
    int start = UserSpace.LEASED_KEYS.root().size();
    List<Object> parts =
        Key.wrap(Arrays.copyOfRange(attachment.unsafeBytes(), start, attachment.size())).toTuple();
    return Optional.of((String) parts.get(0))
        .filter(owner -> !owner.isEmpty())
        .map(owner -> new LeaseId(owner, (Long) parts.get(1)));
  }

  private void deleteReceipts(KeyRange receipts) {
    for (List<Entry> page : data.get().scanInPieces(receipts).pages()) {
      var batch = new Batch();
      page.forEach(receipt -> batch.delete(receipt.key()));
      data.get().withReservedKeys().batch(batch);
    }
  }
}
