package meridian.identity;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;
import meridian.model.NodeId;
import meridian.storage.Feature;

/// Simulates [Gatekeeper]s with disks and ordered streams, and drives them as `Peers` does.
final class World {
  /// A data directory. The roster passes through its text form at each start.
  static final class Volume implements Gatekeeper.Store {
    Optional<GatekeeperState> roster = Optional.empty();
    final Set<Feature> noted = EnumSet.noneOf(Feature.class);
    final Set<Feature> notedWhenConfirmed = EnumSet.noneOf(Feature.class);
    boolean hasTakenPart;
    Optional<NodeIdentity> joined = Optional.empty();

    /// Returns a data directory as an earlier release would leave it.
    static Volume released() {
      Volume volume = new Volume();
      volume.hasTakenPart = true;
      return volume;
    }

    @Override
    public void keep(GatekeeperState memory) {
      if (memory.identity().isConfirmed()
          && roster.filter(last -> last.identity().isConfirmed()).isEmpty()) {
        notedWhenConfirmed.addAll(noted);
      }
      roster = Optional.of(memory);
    }

    @Override
    public void use(Feature feature) {
      noted.add(feature);
    }
  }

  /// One run of a process.
  record Run(NodeId id, Volume volume, Gatekeeper gate) {
    NodeIdentity identity() {
      return gate.greeting().identity();
    }

    long cluster() {
      return identity().roster().cluster();
    }

    Optional<NodeRejectedException.Reason> dismissed() {
      return gate.dismissal().map(NodeRejectedException::reason);
    }

    AdmissionVerdict greetedBy(NodeId peer, Greeting greeting) {
      gate.onGreeting(peer, greeting);
      return gate.verdict(peer, greeting);
    }
  }

  /// One direction of a stream.
  static final class Wire {
    final Run from;
    final Run to;
    final Deque<Greeting> underWay = new ArrayDeque<>();
    Optional<Greeting> sent = Optional.empty();
    Optional<Greeting> heard = Optional.empty();

    Wire(Run from, Run to) {
      this.from = from;
      this.to = to;
    }

    Optional<AdmissionVerdict> verdict() {
      return heard.map(greeting -> to.gate().verdict(from.id(), greeting));
    }

    boolean isAdmitted() {
      return verdict().equals(Optional.of(AdmissionVerdict.ADMIT));
    }
  }

  final SortedSet<NodeId> founders = new TreeSet<>();
  final SplittableRandom random;
  final List<Run> running = new ArrayList<>();
  final List<Wire> wires = new ArrayList<>();
  boolean hasSoleReplicas;

  /// Whether an empty disk may take the number of a lost one.
  boolean keepsNumbers = true;

  final List<List<NodeId>> groups = new ArrayList<>();

  World(int size, long seed) {
    LongStream.rangeClosed(1, size).mapToObj(NodeId::new).forEach(founders::add);
    random = new SplittableRandom(seed);
  }

  Run start(long number, Volume volume) {
    NodeId id = new NodeId(number);
    GatekeeperState memory =
        GatekeeperState.atStart(
            id,
            volume.roster.map(kept -> GatekeeperState.decode(kept.encode())),
            volume.noted,
            volume.hasTakenPart,
            volume.joined,
            random.nextLong());
    volume.keep(memory);
    var seat = new Gatekeeper.ConfiguredRole(id, founders, hasSoleReplicas, groups);
    running.add(new Run(id, volume, new Gatekeeper(seat, memory, volume.noted, volume)));
    if (keepsNumbers) {
      running.getLast().gate().allowKeepingNumber();
    }
    return running.getLast();
  }

  Run startEmpty(long number) {
    return start(number, new Volume());
  }

  /// Starts the first servers of the cluster file after a `meridian init` that was interrupted when
  /// only n1 had voted.
  List<Run> resumeCreation(int count) {
    Volume voted = new Volume();
    voted.keep(new GatekeeperState(new NodeIdentity(11, 7, false, Roster.NONE)));
    return LongStream.rangeClosed(1, count)
        .mapToObj(number -> start(number, number == 1 ? voted : new Volume()))
        .toList();
  }

  Run startCoordinator() {
    NodeId id = new NodeId(random.nextLong(NodeId.SERVER_MAX + 2, Long.MAX_VALUE));
    running.add(new Run(id, new Volume(), Gatekeeper.ofCoordinator(id, founders)));
    return running.getLast();
  }

  /// Starts all servers of the cluster file with empty disks, and lets them exchange greetings.
  List<Run> startAllEmpty() {
    List<Run> all = founders.stream().map(id -> startEmpty(id.number())).toList();
    meet(all);
    return all;
  }

  /// Creates a new cluster of all servers of the cluster file.
  List<Run> found() {
    List<Run> all = startAllEmpty();
    initialize(all.getFirst());
    return all;
  }

  /// Runs `meridian init` at a server.
  void initialize(Run server) {
    var _ = server.gate().initialize(false, List.of());
    settle();
  }

  Run join(long number, Run sponsor) {
    NodeId id = new NodeId(number);
    long disk = random.nextLong();
    Volume volume = new Volume();
    volume.joined = Optional.of(NodeIdentity.member(id, disk, sponsor.gate().joined(id, disk)));
    return start(number, volume);
  }

  void stop(Run... runs) {
    for (Run run : runs) {
      running.remove(run);
      List.copyOf(running).forEach(other -> cut(run, other));
    }
  }

  Run restart(Run run) {
    stop(run);
    return start(run.id().number(), run.volume());
  }

  Optional<Wire> wire(Run from, Run to) {
    return wires.stream().filter(wire -> wire.from.equals(from) && wire.to.equals(to)).findAny();
  }

  /// Opens a stream, unless either side has one to a node of the other's number.
  void connect(Run one, Run other) {
    boolean isTaken =
        wires.stream()
            .anyMatch(
                wire ->
                    (wire.from.equals(one) && wire.to.id().equals(other.id()))
                        || (wire.from.equals(other) && wire.to.id().equals(one.id())));
    if (!isTaken && !one.id().equals(other.id())) {
      wires.addAll(List.of(new Wire(one, other), new Wire(other, one)));
      send();
    }
  }

  void cut(Run one, Run other) {
    if (wires.removeIf(
        wire ->
            (wire.from.equals(one) && wire.to.equals(other))
                || (wire.from.equals(other) && wire.to.equals(one)))) {
      // A process that has stopped writes nothing more.
      if (running.contains(one)) {
        one.gate().onDisconnected(other.id());
      }
      other.gate().onDisconnected(one.id());
      send();
    }
  }

  /// Sends the greetings that have changed.
  void send() {
    for (Wire wire : wires) {
      Greeting now = wire.from.gate().greeting();
      if (!wire.sent.equals(Optional.of(now))) {
        wire.sent = Optional.of(now);
        wire.underWay.add(now);
      }
    }
  }

  /// Delivers one greeting, on any stream; false if there is none.
  boolean deliver() {
    List<Wire> busy = wires.stream().filter(wire -> !wire.underWay.isEmpty()).toList();
    if (busy.isEmpty()) {
      return false;
    }
    Wire wire = busy.get(random.nextInt(busy.size()));
    wire.heard = Optional.of(wire.underWay.remove());
    wire.to.gate().onGreeting(wire.from.id(), wire.heard.get());
    send();
    return true;
  }

  void settle() {
    send();
    for (int delivered = 0; deliver(); delivered++) {
      if (delivered > 100_000) {
        throw new AssertionError("greetings never end");
      }
    }
  }

  void meet(Run... runs) {
    meet(List.of(runs));
  }

  void meet(List<Run> runs) {
    runs.forEach(one -> runs.forEach(other -> connect(one, other)));
    settle();
  }

  /// Whether messages pass in both directions.
  boolean talk(Run one, Run other) {
    return wire(one, other).filter(Wire::isAdmitted).isPresent()
        && wire(other, one).filter(Wire::isAdmitted).isPresent();
  }

  /// Why one node refuses another.
  String refusal(Run by, Run of) {
    return wire(of, by).flatMap(Wire::verdict).orElseThrow()
            instanceof AdmissionVerdict.Refuse(String why)
        ? why
        : "it is not refused";
  }
}
