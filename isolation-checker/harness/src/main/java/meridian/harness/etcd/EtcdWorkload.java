package meridian.harness.etcd;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.KeyValue;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RangeResponse;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.harness.etcd.EtcdHistory.Answer;
import meridian.harness.etcd.EtcdHistory.Entry;
import meridian.harness.etcd.EtcdHistory.Read;
import meridian.harness.workload.Findings;
import meridian.harness.workload.RunNamespace;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.net.HostPort;

/// The state that the sessions of one run share. Thread-safe.
public final class EtcdWorkload {
  public static final String NAME = "etcd";

  /// The keys of all runs are in this range, spread over the alphabet after the prefix.
  private static final String PREFIX = "torture/";

  static final ByteString START = ByteString.copyFromUtf8(PREFIX);
  static final ByteString END = ByteString.copyFromUtf8(PREFIX + "~");

  final EtcdPort port;
  final Findings findings;
  final EtcdHistory history = new EtcdHistory();

  private final RunNamespace run;
  private final AtomicLong unique = new AtomicLong();
  private final AtomicInteger unfinished = new AtomicInteger();

  /// A revision before the first write of this run, or 0 until the first read has succeeded.
  private final AtomicLong origin = new AtomicLong();

  /// @param address chooses the server for a call
  public EtcdWorkload(Supplier<HostPort> address, RunNamespace run, Findings findings) {
    this.port = new EtcdPort(address);
    this.run = run;
    this.findings = findings;
  }

  /// Returns shard boundaries that divide the workload's keys.
  public static List<Key> splits() {
    return Stream.of("h", "p")
        .map(letter -> EtcdSpace.stored(Key.utf8(PREFIX + letter).unsafeBytes()))
        .toList();
  }

  /// Returns a new session. All must be created before the first one finishes.
  public EtcdSession session(Random random) {
    unfinished.incrementAndGet();
    return new EtcdSession(this, random);
  }

  /// Checks the history once every session has called this.
  void finished() {
    if (unfinished.decrementAndGet() == 0) {
      port.close();
      HistoryCheck.run(history, findings);
    }
  }

  long unique() {
    return unique.incrementAndGet();
  }

  String key(String kind, long number) {
    return PREFIX + run.key(kind, number);
  }

  /// Whether a key is of this run, and not of an earlier one.
  boolean owns(KeyValue stored) {
    String sample = key(NAME, 0);
    return stored.getKey().toStringUtf8().endsWith(sample.substring(sample.indexOf('.')));
  }

  long origin() {
    if (origin.get() == 0) {
      origin.compareAndSet(0, read(0).revision());
    }
    return origin.get();
  }

  /// Reads all keys, and records the result.
  ///
  /// @param revision 0 for the latest
  Read read(long revision) {
    long begun = System.nanoTime();
    RangeResponse response =
        port.call(
            "KV/Range",
            RangeRequest.newBuilder().setKey(START).setRangeEnd(END).setRevision(revision).build(),
            RangeResponse.getDefaultInstance());
    var answer = new Answer(response.getHeader().getRevision(), System.nanoTime());
    List<Entry> entries =
        response.getKvsList().stream().filter(this::owns).map(EtcdWorkload::entry).toList();
    var read = new Read(begun, answer, revision == 0 ? answer.revision() : revision, entries);
    history.reads().add(read);
    return read;
  }

  static Entry entry(KeyValue stored) {
    return new Entry(
        stored.getKey().toStringUtf8(),
        stored.getValue().toStringUtf8(),
        stored.getCreateRevision(),
        stored.getModRevision(),
        stored.getVersion(),
        stored.getLease());
  }
}
