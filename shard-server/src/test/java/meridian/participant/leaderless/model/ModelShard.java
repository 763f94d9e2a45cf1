package meridian.participant.leaderless.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// The state of one walk: replicas, transactions, time, and a network that loses, repeats and
/// delays messages.
final class ModelShard {
  static final int KEYS = 3;
  static final int TXNS = 6;
  private static final boolean TRACES = Boolean.getBoolean("model.trace");

  private record Envelope(int from, int to, ModelMessage message) {}

  final int size;
  final int majority;
  final boolean hasDependencies;
  final SplittableRandom random;
  final List<ModelReplica> replicas = new ArrayList<>();
  final List<ModelTxn> txns = IntStream.range(0, TXNS).mapToObj(ModelTxn::new).toList();
  final ModelOracle oracle;

  /// The notable situations that this walk has reached.
  final Set<String> reached = new HashSet<>();

  int step;

  /// The replicas on one side of a partition.
  int cutOff;

  private final ModelFlaw flaw;
  private final List<Envelope> network = new ArrayList<>();

  ModelShard(int size, boolean hasDependencies, ModelFlaw flaw, long seed) {
    this.hasDependencies = hasDependencies;
    this.size = size;
    this.majority = size / 2 + 1;
    this.flaw = flaw;
    this.random = new SplittableRandom(seed);
    this.oracle = new ModelOracle(this);
    for (int id = 0; id < size; id++) {
      replicas.add(new ModelReplica(this, id));
    }
  }

  static boolean has(int set, int member) {
    return ((set >> member) & 1) != 0;
  }

  boolean breaks(ModelFlaw rule) {
    return flaw == rule;
  }

  boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  int clock() {
    return 10 + step / 24;
  }

  ModelReplica anyReplica() {
    return replicas.get(random.nextInt(size));
  }

  List<ModelReplica> running() {
    return replicas.stream().filter(replica -> !replica.isDown).toList();
  }

  /// Returns the period that proposals name in a log (rule O10).
  int periodName(ModelLog log) {
    return breaks(ModelFlaw.O10_MIX_PERIODS) ? 0 : log.period;
  }

  void trace(Object... words) {
    if (TRACES) {
      System.out.println(step + ": " + Arrays.deepToString(words));
    }
  }

  void send(int from, int to, ModelMessage message) {
    network.add(new Envelope(from, to, message));
  }

  void broadcast(int from, ModelMessage message) {
    for (int to = 0; to < size; to++) {
      if (to != from) {
        send(from, to, message);
      }
    }
  }

  /// Delivers, repeats or loses one message, preferably a recent one.
  void deliverAny() {
    int count = network.size();
    if (count == 0) {
      return;
    }
    int index = chance(50) ? count - 1 - random.nextInt(Math.min(6, count)) : random.nextInt(count);
    Envelope envelope = network.get(index);
    if (isBlocked(envelope) && count < 60) {
      return;
    }
    if (!chance(3)) {
      network.remove(index);
    }
    if (!chance(4) && !isBlocked(envelope)) {
      deliver(envelope);
    }
  }

  void deliverUnblocked() {
    int index = 0;
    while (index < network.size()) {
      if (isBlocked(network.get(index))) {
        index++;
      } else {
        deliver(network.remove(index));
      }
    }
  }

  void deliverAll() {
    while (!network.isEmpty()) {
      deliver(network.removeLast());
    }
  }

  void loseMessages() {
    network.clear();
  }

  private boolean isBlocked(Envelope envelope) {
    return has(cutOff, envelope.from()) != has(cutOff, envelope.to());
  }

  private void deliver(Envelope envelope) {
    ModelReplica receiver = replicas.get(envelope.to());
    if (!receiver.isDown) {
      receiver.on(envelope.message(), envelope.from());
    }
  }
}
