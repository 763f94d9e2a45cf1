package meridian.rights;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import meridian.model.AccessChange;
import meridian.model.ChangeFeed;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.KeyRange;
import meridian.model.LeaseSpace;
import meridian.model.RefusalDetail;
import meridian.model.SqlSpace;
import meridian.model.StageRequest;
import meridian.model.WatchSpec;
import meridian.model.Write;
import meridian.model.WriteBlock;
import meridian.program.Footprint;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import meridian.txn.Turns;

/// Checks a client's request against its user's rights. The switch over request types is
/// exhaustive, so a new type does not compile without an authorization rule.
public final class RightsChecker {
  /// The refusal to show or change rights. Drivers of release 0.5.0 recognize it by its text.
  public static final Complaint NO_USERS =
      new Complaint(
          ErrorReason.INVALID_ARGUMENT,
          "this cluster has no users, so access control is off: see `meridian admin user --help`",
          RefusalDetail.Plain.NO_USERS);

  private RightsChecker() {}

  /// Like [#refusal(User, ClientMessage.Request)], for a client that may be known to be no gateway.
  public static Optional<Complaint> refusal(
      User user, ClientMessage.Request request, boolean mayBeGateway) {
    Optional<Complaint> refusal = refusal(user, request);
    return refusal.isPresent() || mayBeGateway
        ? refusal
        : EtcdRights.complaintWithoutGateway(user, request).flatMap(RightsChecker::denied);
  }

  /// Returns the reason for a denial, if any. It reveals nothing beyond the request's own content.
  public static Optional<Complaint> refusal(User user, ClientMessage.Request request) {
    if (user.name().equals(User.UNAUTHENTICATED.name())) {
      return Optional.of(
          new Complaint(
              ErrorReason.UNAUTHENTICATED,
              "this cluster has users: log in again, with a name and its password"));
    }
    return switch (request) {
      case ClientMessage.Hello hello -> Optional.empty();
      // A ceiling is only a timestamp, and a transaction needs it before it knows what it will
      // read.
      case ClientMessage.Read m when m.asksForCeiling() && user.mayReadAny() -> Optional.empty();
      case ClientMessage.Read m ->
          complaint(user, Right.READ, m.ranges(), Reading.Range::keys)
              .or(
                  () ->
                      m.claim()
                          .flatMap(
                              claim ->
                                  complaint(user, Right.WRITE, claim.keys(), KeyRange::point)));
      case ClientMessage.KeepTurns(_, Turns.Renewal renewal) ->
          complaint(user, Right.WRITE, renewal.held(), KeyRange::point)
              .or(() -> complaint(user, Right.WRITE, renewal.others(), KeyRange::point));
      case ClientMessage.Poll m -> complaint(user, Right.READ, List.of(m.spec()), WatchSpec::range);
      case ClientMessage.Commit m -> complaint(user, m, false);
      case ClientMessage.Locate m ->
          complaint(user, m.isWrite() ? Right.WRITE : Right.READ, m.ranges(), keys -> keys);
      case ClientMessage.ToStage(_, _, _, StageRequest.Read read, _) ->
          complaint(user, Right.READ, read.ranges(), StageRequest.Range::keys);
      // Even a request without keys takes a log entry, or one of a shard's few stages.
      case ClientMessage.ToStage _ when !user.mayReadAny() ->
          denied(
              "user %s may not read or write any key: an administrator can allow it"
                  .formatted(user.name()));
      // Like a transaction's id, that of a stage is known only to its client.
      case ClientMessage.ToStage m -> m.asCommit().flatMap(block -> complaint(user, block, true));
      case ClientMessage.Execute m -> complaint(user, m.call().footprint());
      // Transaction ids are unguessable, so a caller that has one began the transaction or was
      // given its id.
      case ClientMessage.Resolve m -> Optional.empty();
      // Holding a snapshot requires a read right, because it retains old versions on every disk.
      case ClientMessage.KeepSnapshot m ->
          user.mayReadAny()
              ? Optional.empty()
              : denied(
                  "user %s may not read any key, and so may not hold a snapshot: an administrator can allow it"
                      .formatted(user.name()));
      // A procedure runs with its caller's rights, so any user may look it up. All users share it,
      // so only administrators may change it.
      case ClientMessage.FindProcedure m -> Optional.empty();
      case ClientMessage.ListProcedures m -> Optional.empty();
      case ClientMessage.CreateProcedure m -> complaintUnlessAdmin(user);
      case ClientMessage.RemoveProcedure m -> complaintUnlessAdmin(user);
      case ClientMessage.ChangeAccess m -> complaint(user, m);
      case ClientMessage.FeedRequest m -> complaintAboutFeed(user, m);
      case ClientMessage.AskTickets m -> Optional.empty();
      // Its handler checks the rights to the keys of a lease.
      case ClientMessage.EtcdRequest m ->
          EtcdRights.complaint(user, m).flatMap(RightsChecker::denied);
      case ClientMessage.OfMetadata m ->
          user.isAdmin()
              ? Optional.empty()
              : denied(
                  "user %s may not back up or restore users, settings and procedures: ask an administrator"
                      .formatted(user.name()));
    };
  }

  /// Returns ranges that cover a block's writes of single keys, and that the user may write whole.
  /// The stage collects them, so that its commit can be checked without its keys (rule L70).
  public static List<KeyRange> granted(User user, List<Write> writes) {
    if (writes instanceof WriteBlock block) {
      KeyRange first = user.grantToWrite(block.span().start());
      if (first.covers(block.span())) {
        return List.of(first);
      }
    }
    Set<KeyRange> ranges = new LinkedHashSet<>();
    KeyRange latest = KeyRange.NONE;
    for (Write write : Write.ofSingleKeys(writes)) {
      if (!latest.contains(write.key())) {
        latest = user.grantToWrite(write.key());
        ranges.add(latest);
      }
    }
    return List.copyOf(ranges);
  }

  /// Authorizes a feed request. The right to read a feed's keys is not enough to create it, since a
  /// feed can fill disks for days.
  private static Optional<Complaint> complaintAboutFeed(
      User user, ClientMessage.FeedRequest request) {
    List<ChangeFeed> feed = List.of(request.feed());
    return switch (request.action()) {
      case FIND ->
          user.mayReadAny()
              ? Optional.empty()
              : denied(
                  "user %s may not read any feed: an administrator can allow it"
                      .formatted(user.name()));
      case CONFIRM -> complaint(user, Right.READ, feed, ChangeFeed::keys);
      case CREATE, DROP -> complaint(user, Right.ADMIN, feed, ChangeFeed::keys);
    };
  }

  private static Optional<Complaint> complaintUnlessAdmin(User user) {
    return user.isAdmin()
        ? Optional.empty()
        : denied(
            "user %s may call procedures, and not change them: ask an administrator"
                .formatted(user.name()));
  }

  /// Authorizes a request to view or change rights. Users may view their own; anything else
  /// requires the right to administer each prefix.
  private static Optional<Complaint> complaint(User user, ClientMessage.ChangeAccess request) {
    if (request.name().startsWith(SqlSpace.GRANT_MOVE)) {
      // This request moves a SQL table's grants. It needs only write access to all SQL definitions.
      // That gives the user no new power, since by editing a definition the user can already place
      // any table's rows under any prefix. The same holds within a database that the request names,
      // and its handler checks that the table is there.
      boolean mayWriteDatabase =
          request.changes().stream()
              .map(AccessChange::prefix)
              .anyMatch(
                  root ->
                      SqlSpace.isDatabaseRoot(root)
                          && user.may(Right.WRITE, KeyRange.prefix(root)));
      return mayWriteDatabase || user.may(Right.WRITE, SqlSpace.KEYS)
          ? Optional.empty()
          : denied(
              "user %s may not move the grants of a table: that needs the right to write sql"
                  .formatted(user.name()));
    }
    boolean isOwn = request.name().equals(user.name());
    boolean mayEach =
        request.changes().stream()
            .allMatch(
                one ->
                    (isOwn && one.equals(AccessChange.none(one.prefix())))
                        || user.may(Right.ADMIN, KeyRange.prefix(one.prefix())));
    return user.isAdmin() || (mayEach && !request.changes().isEmpty())
        ? Optional.empty()
        : denied(
            "user %s may not see or change these rights: ask an administrator"
                .formatted(user.name()));
  }

  private static Optional<Complaint> complaint(
      User user, ClientMessage.Commit commit, boolean isBlock) {
    return complaint(user, Right.READ, commit.reads(), read -> read.observed().range())
        .or(() -> complaintAboutWrites(user, commit.writes()))
        .or(() -> EtcdRights.complaint(user, commit, isBlock).flatMap(RightsChecker::denied));
  }

  private static Optional<Complaint> complaint(User user, Footprint footprint) {
    return complaint(user, Right.READ, footprint.reads(), KeyRange::point)
        .or(() -> complaint(user, Right.WRITE, footprint.writes(), KeyRange::point))
        .or(() -> LeaseRights.complaint(user, footprint).flatMap(RightsChecker::denied))
        .or(() -> EtcdRights.complaint(user, footprint).flatMap(RightsChecker::denied));
  }

  private static <T> Optional<Complaint> complaint(
      User user, Right right, Collection<T> asked, Function<T, KeyRange> keysOf) {
    for (T each : asked) {
      KeyRange keys = keysOf.apply(each);
      if (!KeyRange.NONE.equals(keys)
          && !user.may(right, keys)
          && !user.owns(keys)
          && !EtcdRights.shares(user, right, keys)) {
        return Optional.of(denial(user, right, keys));
      }
    }
    return Optional.empty();
  }

  private static Optional<Complaint> denied(String why) {
    return Optional.of(new Complaint(ErrorReason.PERMISSION_DENIED, why));
  }

  /// Keep the wording: drivers of release 0.5.0 find the key in it.
  private static Complaint denial(User user, Right right, KeyRange keys) {
    String verb = right == Right.ADMIN ? "administer" : right.label();
    String remedy =
        keys.start().startsWith(LeaseSpace.ROOT)
            ? "that prefix stores leases; use only this user's own, which requires a write grant"
            : "an administrator can allow it";
    return new Complaint(
        ErrorReason.PERMISSION_DENIED,
        "user %s may not %s %s: %s".formatted(user.name(), verb, keys, remedy),
        right == Right.ADMIN
            ? RefusalDetail.Plain.NONE
            : new RefusalDetail.MissingRight(user.name(), right == Right.WRITE, keys.start()));
  }

  private static Optional<Complaint> complaintAboutWrites(User user, List<Write> writes) {
    if (writes instanceof WriteBlock block && user.may(Right.WRITE, block.span())) {
      return Optional.empty();
    }
    for (Write write : writes) {
      if (write instanceof Write.Staged receipt) {
        Optional<Complaint> revoked =
            complaint(user, Right.WRITE, receipt.granted(), keys -> keys)
                .or(() -> complaint(user, Right.WRITE, receipt.deleted(), keys -> keys));
        if (revoked.isPresent()) {
          return revoked;
        }
      }
    }
    // A receipt's span may include keys that its stage has never written.
    return complaint(
            user,
            Right.WRITE,
            writes,
            write -> write instanceof Write.Staged ? KeyRange.NONE : write.keys())
        .or(() -> LeaseRights.complaint(user, writes).flatMap(RightsChecker::denied));
  }
}
