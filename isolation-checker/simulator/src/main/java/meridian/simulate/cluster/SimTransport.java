package meridian.simulate.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.directory.ClusterMap;
import meridian.directory.RebuildHistory;
import meridian.directory.RecoveryState;
import meridian.identity.AdmissionVerdict;
import meridian.identity.Gatekeeper;
import meridian.identity.Greeting;
import meridian.identity.NodeIdentity;
import meridian.identity.NodeRejectedException;
import meridian.identity.StreamAdmission;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.runtime.GatekeeperView;

/// One process's streams to other nodes, in place of the gRPC transport. The production
/// [Gatekeeper] receives their greetings (handshake messages), and decides which streams carry
/// messages.
public final class SimTransport {
  /// The process that owns the streams.
  public interface Process {
    boolean isRunning();

    /// Runs an action in order with the messages that arrive.
    void post(Event event);

    /// Asks the process to stop because its identity was rejected. May be called more than once.
    void dismiss(NodeRejectedException why);
  }

  /// A local event, such as a greeting or a broken stream, delivered as a message but never
  /// encoded.
  public record Event(String text, Runnable action) implements Message {
    @Override
    public String toString() {
      return text;
    }
  }

  /// This end of a stream.
  private static final class End {
    final SimTransport other;
    Optional<Greeting> told = Optional.empty();
    Optional<Greeting> heard = Optional.empty();

    /// Whether the peer's first handshake message was accepted.
    boolean isOpen;

    End(SimTransport other) {
      this.other = other;
    }
  }

  private final PeerNetwork network;
  private final NodeMachine site;
  private final SimDataDirectory volume;
  private final GatekeeperView features;
  private final Process process;
  private final SortedMap<NodeId, HostPort> dialled = new TreeMap<>();
  private final SortedSet<NodeId> retired = new TreeSet<>();
  private final SortedMap<Long, End> ends = new TreeMap<>();
  private final SortedSet<NodeId> admitted = new TreeSet<>();

  public SimTransport(
      PeerNetwork network, NodeMachine site, Gatekeeper gatekeeper, Process process) {
    this.network = network;
    this.site = site;
    this.volume = site.volume();
    this.features = new GatekeeperView(gatekeeper);
    this.process = process;
  }

  NodeId id() {
    return site.id();
  }

  NodeMachine site() {
    return site;
  }

  SimDataDirectory volume() {
    return volume;
  }

  public GatekeeperView features() {
    return features;
  }

  NodeIdentity identity() {
    return features.greeting().identity();
  }

  boolean isRunning() {
    return process.isRunning();
  }

  /// Returns the nodes with which this process exchanges messages.
  SortedSet<NodeId> admitted() {
    return admitted;
  }

  /// Whether a map that this process has followed lists the server as retired.
  boolean knowsRetired(NodeId server) {
    return retired.contains(server);
  }

  /// Calls the [Gatekeeper], and then re-evaluates all streams.
  <T> T ask(Function<Gatekeeper, T> call) {
    T answer = features.apply(call);
    review();
    return answer;
  }

  void tell(Consumer<Gatekeeper> news) {
    var _ =
        ask(
            gatekeeper -> {
              news.accept(gatekeeper);
              return true;
            });
  }

  /// Dials the servers of a map, and refuses its retired ones.
  public void follow(ClusterMap map) {
    for (ClusterMap.Node node : map.nodes().values()) {
      if (node.state() == ClusterMap.State.RETIRED) {
        retired.add(node.id());
        dialled.remove(node.id());
      } else if (!node.id().equals(id()) && !identity().roster().isRetired(node.id())) {
        dialled.put(node.id(), node.address());
      }
    }
    tell(
        gatekeeper -> {
          gatekeeper.servers(dialled.keySet());
          gatekeeper.retired(retired);
          gatekeeper.splitBrain().finished(RecoveryState.finishedEpoch(map));
          gatekeeper.noteRebuilds(RebuildHistory.of(map).serial());
        });
  }

  SortedMap<NodeId, HostPort> dialled() {
    SortedMap<NodeId, HostPort> addresses = new TreeMap<>(dialled);
    features
        .apply(Gatekeeper::movedServers)
        .forEach((server, at) -> addresses.replace(server, HostPort.parse(at)));
    return addresses;
  }

  /// Handles an unexpected server at a dialled address.
  void found(SimTransport other) {
    if (!dialled.containsKey(other.id()) && !identity().roster().isRetired(other.id())) {
      dialled.put(other.id(), other.site.address());
      tell(gatekeeper -> gatekeeper.onUnexpectedGreeting(other.id(), other.features.greeting()));
    }
  }

  boolean hasStreamTo(SimTransport other) {
    return ends.values().stream().anyMatch(end -> end.other == other);
  }

  /// Returns the peer of each stream, by stream number.
  SortedMap<Long, SimTransport> streams() {
    SortedMap<Long, SimTransport> all = new TreeMap<>();
    ends.forEach((stream, end) -> all.put(stream, end.other));
    return all;
  }

  /// Opens a stream. The callee sends its greeting after it receives the caller's.
  void open(long stream, SimTransport callee) {
    End end = new End(callee);
    ends.put(stream, end);
    callee.ends.put(stream, new End(this));
    greet(stream, end, features.greeting());
  }

  private void greet(long stream, End end, Greeting ours) {
    end.told = Optional.of(ours);
    send(stream, end, "greeting of " + id(), () -> end.other.hear(stream, ours));
  }

  /// Sends an event. Streams are reliable, so a partition breaks the stream instead of dropping it.
  private void send(long stream, End end, String text, Runnable action) {
    network.carry(
        this,
        end.other,
        () -> end.other.process.post(new Event(text, action)),
        () -> breakStream(stream, end.other));
  }

  /// Closes a stream at both ends, without any message between them.
  void breakStream(long stream, SimTransport other) {
    for (SimTransport peer : List.of(this, other)) {
      peer.process.post(new Event("broken stream", () -> peer.ended(stream)));
    }
  }

  private void hear(long stream, Greeting theirs) {
    End end = ends.get(stream);
    if (end != null) {
      end.heard = Optional.of(theirs);
      tell(
          gatekeeper -> {
            gatekeeper.onGreeting(end.other.id(), theirs);
            initialize(id(), gatekeeper);
          });
    }
  }

  /// Plays an operator who repeats `meridian init` at the first server whenever its disk is empty.
  /// That creates the cluster, and must do no harm afterwards (rule I7).
  static void initialize(NodeId server, Gatekeeper gatekeeper) {
    if (server.number() == 1 && !gatekeeper.greeting().identity().isConfirmed()) {
      var _ = gatekeeper.initialize(false, List.of());
    }
  }

  private void review() {
    List<Long> refused = new ArrayList<>();
    admitted.clear();
    ends.forEach(
        (stream, end) ->
            end.heard.ifPresent(
                theirs -> {
                  StreamAdmission review =
                      features.apply(
                          gate -> StreamAdmission.of(gate, end.other.id(), theirs, end.told));
                  review.news().ifPresent(ours -> greet(stream, end, ours));
                  AdmissionVerdict verdict = review.verdict();
                  if (verdict instanceof AdmissionVerdict.Refuse(String why)) {
                    network.refused(this, why);
                    refused.add(stream);
                  } else {
                    end.isOpen = true;
                  }
                  if (verdict instanceof AdmissionVerdict.Admit) {
                    network.checks().admits(this, end.other);
                    admitted.add(end.other.id());
                  }
                }));
    network.checks().reviewed(this);
    features.apply(Gatekeeper::dismissal).ifPresent(process::dismiss);
    refused.forEach(this::hangUp);
  }

  private void hangUp(long stream) {
    End end = ends.get(stream);
    if (end != null) {
      send(stream, end, "end of the stream of " + id(), () -> end.other.ended(stream));
      ended(stream);
    }
  }

  private void ended(long stream) {
    End end = ends.remove(stream);
    if (end != null
        && end.isOpen
        && ends.values().stream()
            .noneMatch(any -> any.isOpen && any.other.id().equals(end.other.id()))) {
      tell(gatekeeper -> gatekeeper.onDisconnected(end.other.id()));
    }
  }

  /// Closes all streams of a crashed process.
  void close() {
    ends.forEach(
        (stream, end) ->
            send(stream, end, "end of the stream of " + id(), () -> end.other.ended(stream)));
    ends.clear();
    admitted.clear();
  }
}
