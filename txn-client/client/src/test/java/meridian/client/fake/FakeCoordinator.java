package meridian.client.fake;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import meridian.model.Limits;
import meridian.model.Outcome;
import meridian.model.RegionId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.Write;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Code;
import meridian.txn.ClientMessage.Commit;
import meridian.txn.ClientMessage.Ended;
import meridian.txn.ClientMessage.Execute;
import meridian.txn.ClientMessage.Hello;
import meridian.txn.ClientMessage.KeepSnapshot;
import meridian.txn.ClientMessage.OfProcedures;
import meridian.txn.ClientMessage.Read;
import meridian.txn.ClientMessage.ReadDone;
import meridian.txn.ClientMessage.Refused;
import meridian.txn.ClientMessage.Reply;
import meridian.txn.ClientMessage.Request;
import meridian.txn.ClientMessage.Resolve;
import meridian.txn.ClientMessage.Welcome;
import meridian.txn.Reading;

/// A fake coordinator that serves [ClientMessage] requests from a [FakeStore]. It replies
/// immediately, and can simulate stale reads and a skewed clock.
public final class FakeCoordinator {
  /// How far ahead of its clock a transaction may begin, in milliseconds.
  public static final long SKEW_MILLIS_MAX = 10_000;

  private final FakeStore store;
  private final RegionId region;

  /// The number of slots by which `NEAREST` reads lag.
  private long lagSlots;

  /// Whether each lagging read advances the simulated replicas by one slot.
  private boolean isCatchingUp;

  /// The slot that the simulated replicas have applied while they catch up.
  private long applied;

  /// How far ahead its clock is, in milliseconds.
  private long clockAheadMillis;

  private boolean knowsCeilings = true;
  private boolean places;
  private volatile boolean isUpgraded = true;
  private boolean runsPrograms = true;

  public FakeCoordinator(FakeStore store, String region) {
    this.store = store;
    this.region = new RegionId(region);
  }

  public FakeCoordinator lagging(long slots) {
    this.lagSlots = slots;
    return this;
  }

  /// Sets whether the cluster has finished its upgrade, as it has by default.
  void setUpgraded(boolean has) {
    isUpgraded = has;
  }

  /// Sets whether the coordinator runs programs.
  public FakeCoordinator runningPrograms(boolean does) {
    this.runsPrograms = does;
    return this;
  }

  /// Makes reads lag by `slots` at first, and by one less after each read, like replicas that are
  /// catching up.
  public FakeCoordinator catchingUpFrom(long slots) {
    this.isCatchingUp = true;
    return lagging(slots);
  }

  /// Makes the coordinator report every tablespace as placed.
  public void acceptTablespaces() {
    places = true;
  }

  public FakeCoordinator withClockAhead(long millis) {
    this.clockAheadMillis = millis;
    return this;
  }

  /// Returns the reply to a request.
  ///
  /// @param nowMicros the current time of the clock that all coordinators share
  public Reply answer(Request request, long nowMicros) {
    Timestamp clock = Timestamp.ofMicros(nowMicros).plusMillis(clockAheadMillis);
    return switch (request) {
      case Hello hello ->
          new Welcome(hello.id(), clock, region, store.map().epoch(), runsPrograms)
              .withClusterVersion(isUpgraded ? Welcome.NEWEST_VERSION : 0);
      case Read read -> read(read, clock);
      case ClientMessage.Poll poll -> unsupported(poll, clock);
      case ClientMessage.KeepTurns keep -> throw new AssertionError("turns were not announced");
      case ClientMessage.OfStages _ -> throw new AssertionError("stages were not announced");
      case KeepSnapshot keep -> answer(new Hello(keep.id()), nowMicros);
      case Commit commit when !Write.deletedRanges(commit.writes()).isEmpty() ->
          new Refused(
              commit.id(), Code.INVALID_ARGUMENT, "the fake has no range deletions", 0, clock);
      case Commit commit -> commit(commit, clock);
      case Execute execute -> store.execute(execute, clock);
      case ClientMessage.ChangeAccess change -> unsupported(change, clock);
      case OfProcedures any -> store.procedures().answer(any);
      case ClientMessage.AskTickets any -> unsupported(any, clock);
      case ClientMessage.EtcdRequest any -> unsupported(any, clock);
      case ClientMessage.FeedRequest any -> unsupported(any, clock);
      case ClientMessage.RestoreMetadata placement when places ->
          new ClientMessage.MetadataPage(placement.id(), placement.rows());
      case ClientMessage.OfMetadata any -> unsupported(any, clock);
      case Resolve resolve -> {
        Outcome outcome = store.fence(resolve.token().txn());
        yield new Ended(
            resolve.id(),
            resolve.token().txn(),
            outcome,
            resolve.token().participants(),
            clock,
            store.executed(resolve.token().txn()));
      }
    };
  }

  private static Reply unsupported(Request request, Timestamp clock) {
    String why = "the fake coordinator does not serve " + request;
    return new Refused(request.id(), Code.INVALID_ARGUMENT, why, 0, clock);
  }

  private Reply ceiling(Read read, Timestamp clock) {
    List<Reading.Page> pages = new ArrayList<>();
    for (Reading.Range range : read.ranges()) {
      for (ShardMap.Shard shard : store.map().overlapping(range.keys())) {
        pages.add(new Reading.Page(shard.id(), 1, 0, range.keys(), List.of(), Optional.empty()));
      }
    }
    var results = List.of(new ClientMessage.RangeResult(pages, Optional.empty()));
    return new ReadDone(read.id(), results, true, clock, read.at(), store.ceiling())
        .routedBy(OptionalLong.of(store.map().epoch()));
  }

  private Reply read(Read read, Timestamp clock) {
    if (read.asksForCeiling() && knowsCeilings) {
      return ceiling(read, clock);
    }
    long lag = read.mode() == Reading.Mode.NEAREST ? lagSlots : 0;
    applied = Math.min(store.slot(), Math.max(applied + 1, store.slot() - lag));
    long newest = lag > 0 && isCatchingUp ? applied : Math.max(0, store.slot() - lag);
    long asOf = read.at().equals(Timestamp.ZERO) ? newest : store.closeAt(read.at());
    var results = read.ranges().stream().map(range -> store.read(range, asOf)).toList();
    boolean isOneShard =
        results.stream()
                .flatMap(result -> result.pages().stream())
                .map(Reading.Page::shard)
                .distinct()
                .count()
            == 1;
    boolean strong = read.mode() == Reading.Mode.STRICT && isOneShard && !read.asksForCeiling();
    Timestamp revealed =
        read.ranges().stream()
            .map(range -> store.newest(range.keys(), asOf))
            .reduce(Timestamp.ZERO, Timestamp::max);
    return new ReadDone(read.id(), results, strong, clock, read.at(), revealed)
        .routedBy(OptionalLong.of(store.map().epoch()));
  }

  private Reply commit(Commit commit, Timestamp clock) {
    long ageMillis = clock.millis() - commit.txn().begin().millis();
    if (ageMillis < -SKEW_MILLIS_MAX || ageMillis > Limits.TXN_MILLIS_MAX + SKEW_MILLIS_MAX) {
      String why = "its id is " + ageMillis + " ms old, which cannot be";
      return new Refused(commit.id(), Code.CLOCK_SKEW, why, 0, clock);
    }
    Outcome outcome = store.commit(commit, clock);
    return new Ended(commit.id(), commit.txn(), outcome, store.participants(commit), clock);
  }

  /// Answers requests for ceilings as release 0.5.0 does, with a row of a snapshot.
  public void forgetCeilings() {
    knowsCeilings = false;
  }
}
