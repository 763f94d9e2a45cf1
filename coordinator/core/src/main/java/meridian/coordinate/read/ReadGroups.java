package meridian.coordinate.read;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.clock.CommitWait;
import meridian.coordinate.commit.EpochMark;
import meridian.coordinate.routing.LoadReporter;
import meridian.coordinate.routing.Router;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.ClientMessage;
import meridian.txn.Projection;
import meridian.txn.Reading;

/// Sends the point reads of one turn to each shard as one request (rule S30). A group is sent only
/// once. After a refusal or a delay it is dissolved, and [ReadHandler] retries each member alone.
final class ReadGroups {
  /// The most keys of one member. Their values fit into one reply to its client (rule S14).
  private static final int MEMBER_KEYS_MAX = 4;

  /// The number of keys at which a group accepts no further members.
  static final int GROUP_KEYS_MAX = 64;

  /// A client's read.
  static final class Member {
    final NodeId client;
    final ClientMessage.Read request;
    final EpochMark mark;
    final long dueMicros;
    private final ClientMessage.RangeResult[] results;
    private int missing;
    private Timestamp revealed = Timestamp.ZERO;
    private boolean isStrong = true;

    /// Whether the read has been answered, or has left its groups.
    private boolean isOver;

    Member(NodeId client, ClientMessage.Read request, EpochMark mark, long dueMicros) {
      this.client = client;
      this.request = request;
      this.mark = mark;
      this.dueMicros = dueMicros;
      this.missing = request.ranges().size();
      this.results = new ClientMessage.RangeResult[missing];
    }

    List<ClientMessage.RangeResult> results() {
      return mark.applyTo(List.of(results));
    }

    Timestamp revealed() {
      return revealed;
    }

    boolean isStrong() {
      return isStrong;
    }
  }

  /// One key of a member.
  private record Place(Member member, int index) {
    Reading.Range range() {
      return member.request.ranges().get(index);
    }
  }

  /// The keys that one replica was asked for.
  static final class Group {
    final ShardMap.Shard shard;
    final Reading.Mode mode;
    final NodeId to;
    final long sentMicros;

    /// The keys without an answer, in the order of the request.
    private List<Place> places = new ArrayList<>();

    private Group(ShardMap.Shard shard, Reading.Mode mode, NodeId to, long sentMicros) {
      this.shard = shard;
      this.mode = mode;
      this.to = to;
      this.sentMicros = sentMicros;
    }

    boolean hasMemberDueBy(long micros) {
      return Loops.any(places, place -> place.member.dueMicros <= micros);
    }
  }

  private final Router router;
  private final LoadReporter load;

  /// The reads that have arrived in this turn.
  private final List<Member> arrived = new ArrayList<>();

  private final NavigableMap<Long, Group> sent = new TreeMap<>();
  private int inFlight;

  ReadGroups(Router router, LoadReporter load) {
    this.router = router;
    this.load = load;
  }

  /// Whether a read is of the newest versions of single keys, none of which depends on another.
  static boolean mayJoin(ClientMessage.Read m) {
    int keysMax =
        switch (m.mode()) {
          case STRICT -> 1;
          case NEAREST -> MEMBER_KEYS_MAX;
          case LEADER, NOW -> 0;
        };
    return !m.ranges().isEmpty()
        && m.ranges().size() <= keysMax
        && m.claim().isEmpty()
        && m.at().equals(Timestamp.ZERO)
        && !Loops.any(m.ranges(), range -> !isOfOneRow(range));
  }

  private static boolean isOfOneRow(Reading.Range range) {
    return range.keys().isPoint() && range.projection() == Projection.Plain.ROWS;
  }

  int inFlight() {
    return inFlight;
  }

  void add(Member member) {
    arrived.add(member);
    inFlight++;
  }

  /// Ends a turn, and sends its groups.
  ///
  /// @param isUsable whether a replica may be sent a group
  /// @param alone starts a read that joins no group
  void send(
      Predicate<NodeId> isUsable, LongSupplier ids, Consumer<Member> alone, Now now, Effects out) {
    List<Group> groups = new ArrayList<>();
    for (Member member : arrived) {
      if (arrived.size() == 1 || !join(member, groups, isUsable, now)) {
        leave(member, alone);
      }
    }
    arrived.clear();
    for (Group group : groups) {
      if (!group.places.isEmpty()) {
        send(ids.getAsLong(), group, out);
      }
    }
  }

  private boolean join(Member member, List<Group> groups, Predicate<NodeId> isUsable, Now now) {
    // Choose all groups first, so that a member's keys of one shard are read as of one slot.
    List<Group> chosen =
        Loops.map(
            member.request.ranges(),
            range -> groupFor(range.keys().start(), member.request.mode(), groups, now));
    if (Loops.any(chosen, group -> !isUsable.test(group.to))) {
      return false;
    }
    for (int i = 0; i < chosen.size(); i++) {
      chosen.get(i).places.add(new Place(member, i));
    }
    return true;
  }

  private Group groupFor(Key key, Reading.Mode mode, List<Group> groups, Now now) {
    ShardMap.Shard shard = router.map().owner(key);
    for (int i = groups.size() - 1; i >= 0; i--) {
      Group group = groups.get(i);
      if (group.shard.id().equals(shard.id())
          && group.mode == mode
          && group.places.size() < GROUP_KEYS_MAX) {
        return group;
      }
    }
    NodeId to =
        mode == Reading.Mode.STRICT
            ? router.leader(shard.id())
            : router.nearest(shard.id(), now.monotonicMicros()).getFirst();
    groups.add(new Group(shard, mode, to, now.monotonicMicros()));
    return groups.getLast();
  }

  private void send(long id, Group group, Effects out) {
    sent.put(id, group);
    for (Place place : group.places) {
      out.readsFor(id, place.member.client, place.member.request.id());
      if (group.mode == Reading.Mode.STRICT) {
        load.asked(group.shard.id());
      }
    }
    out.send(
        group.to,
        ParticipantMessage.ReadRequest.ofGroup(
            group.shard.id(),
            group.shard.generation(),
            id,
            Loops.map(group.places, Place::range),
            group.mode));
  }

  Optional<Group> find(long id) {
    return Optional.ofNullable(sent.get(id));
  }

  /// Takes a reply, whose pages answer some of a group's keys in the order of the request.
  ///
  /// @param complete receives each member that now has all its pages
  void take(Group group, CoordinatorMessage.ReadReply reply, Consumer<Member> complete) {
    List<Place> unanswered = new ArrayList<>();
    int next = 0;
    for (Place place : group.places) {
      if (next < reply.pages().size()
          && reply.pages().get(next).covered().equals(place.range().keys())) {
        take(place, List.of(reply.pages().get(next++)), reply, complete);
      } else {
        unanswered.add(place);
      }
    }
    group.places = unanswered;
    if (unanswered.isEmpty()) {
      sent.remove(reply.id());
    }
  }

  private void take(
      Place place,
      List<Reading.Page> page,
      CoordinatorMessage.ReadReply reply,
      Consumer<Member> complete) {
    Member member = place.member;
    member.results[place.index] = new ClientMessage.RangeResult(page, Optional.empty());
    member.revealed = Timestamp.max(member.revealed, CommitWait.newest(page, reply.deletion()));
    member.isStrong &= reply.strong();
    if (--member.missing == 0) {
      leave(member, complete);
    }
  }

  /// Returns the ids of the groups that await a reply.
  List<Long> ids() {
    return List.copyOf(sent.keySet());
  }

  /// Forgets a group, if it exists, and passes on each member that has no answer yet.
  void dissolve(long id, Consumer<Member> alone) {
    Group group = sent.remove(id);
    if (group != null) {
      group.places.forEach(place -> leave(place.member, alone));
    }
  }

  private void leave(Member member, Consumer<Member> next) {
    if (!member.isOver) {
      member.isOver = true;
      inFlight--;
      next.accept(member);
    }
  }
}
