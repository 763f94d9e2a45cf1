package meridian.simulate.workload.etcd;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.simulate.kernel.EventCounters;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.oracle.EtcdOracle;
import meridian.simulate.workload.ClientTask;
import meridian.simulate.workload.Workload;
import meridian.txn.Session;

/// Sends etcd's requests through several gateways, for the [meridian.simulate.oracle.EtcdOracle].
public final class EtcdWorkload implements Workload {
  public static final String NAME = "etcd";

  public static final String WRITES = "etcd writes";
  public static final String READS = "etcd reads";
  public static final String EVENTS = "etcd events";
  public static final String PROGRESS = "etcd progress answers";
  public static final String REVOCATIONS = "etcd revocations by servers";
  public static final String EXPIRIES = "etcd leases that have expired";

  private static final char LAST_KEY = 'p';
  private static final int CALLERS = 2;

  private final long thinkMicrosMax;
  private final boolean hasControlPlane;
  private long values;

  /// @param thinkMicrosMax the longest pause of a plain client. A gateway's callers share that rate
  /// @param hasControlPlane whether the servers answer requests on leases and members
  public EtcdWorkload(long thinkMicrosMax, boolean hasControlPlane) {
    this.hasControlPlane = hasControlPlane;
    this.thinkMicrosMax = CALLERS * thinkMicrosMax;
  }

  /// Without a control plane, no lease expires.
  boolean usesLeases(long seed) {
    return hasControlPlane || seed % 3 == 0;
  }

  long thinkMicrosMax() {
    return thinkMicrosMax;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<ClientTask> tasks(Session session, SimulatedCluster cluster, SeededRandom chance) {
    Optional<String> user =
        Optional.of(EtcdOracle.USER.name())
            .filter(_ -> hasControlPlane && chance.split("login").percent(70));
    var gateway = new SimEtcdGateway(session, user, chance.split("leases"));
    if (hasControlPlane) {
      gateway.repeat(gateway::announce);
    }
    for (int i = 0; i < CALLERS; i++) {
      gateway.repeat(new KeyValueCaller(this, gateway, cluster, chance.split("caller " + i))::step);
    }
    gateway.repeat(new WatchCaller(gateway, cluster, chance.split("watcher"))::step);
    return List.of(gateway);
  }

  /// Returns a check that complains until requests of each kind have succeeded after this call.
  public static Supplier<Optional<String>> stalled(EventCounters tally) {
    List<String> kinds = List.of(WRITES, READS, PROGRESS);
    List<Long> before = kinds.stream().map(tally::of).toList();
    return () ->
        kinds.stream()
            .filter(kind -> tally.of(kind) == before.get(kinds.indexOf(kind)))
            .findFirst()
            .map(kind -> "there are no " + kind);
  }

  @Override
  public boolean hasNext() {
    return false;
  }

  @Override
  public Script next(SeededRandom chance) {
    throw new IllegalStateException("the gateways make all requests");
  }

  /// Splits among the keys, or between the bookkeeping rows. The mapping preserves key order.
  @Override
  public Key splitKeyNear(Key drawn) {
    byte letter = drawn.unsafeBytes()[0];
    if (letter <= LAST_KEY) {
      return EtcdSpace.stored(drawn.unsafeBytes());
    }
    return letter <= 't'
        ? EtcdSpace.LANES
        : letter <= 'v' ? EtcdLeaseRows.ATTACHED : EtcdSpace.MARK;
  }

  ByteString nextValue() {
    return ByteString.copyFromUtf8(Long.toString(++values));
  }

  static char someLetter(SeededRandom chance) {
    return (char) chance.between('a', LAST_KEY);
  }

  static ByteString key(int letter) {
    return ByteString.copyFromUtf8(Character.toString(letter));
  }

  /// Returns the end of a range from a letter, or none for that key alone.
  static ByteString someEnd(char start, SeededRandom chance) {
    return chance.percent(30)
        ? ByteString.EMPTY
        : key((int) chance.between(start + 1, LAST_KEY + 1));
  }
}
