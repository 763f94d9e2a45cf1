package meridian.e2e;

import static meridian.gateway.etcd.TestClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.meridian.etcd.CompactionRequest;
import dev.meridian.etcd.CompactionResponse;
import dev.meridian.etcd.Event;
import dev.meridian.etcd.LeaseLeasesResponse;
import dev.meridian.etcd.LeaseStatus;
import dev.meridian.etcd.LeaseTimeToLiveResponse;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.PutResponse;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RangeResponse;
import dev.meridian.etcd.ResponseHeader;
import dev.meridian.etcd.WatchCreateRequest;
import dev.meridian.etcd.WatchRequest;
import dev.meridian.etcd.WatchResponse;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.e2e.RandomEtcdRequests.Request;
import meridian.gateway.etcd.TestClient;
import meridian.gateway.etcd.TestEtcd;
import meridian.gateway.etcd.call.EtcdException;

/// Sends the same random requests to a real etcd and to two gateways, and compares the responses,
/// errors and events.
final class EtcdComparison {
  private static final int DIFFERENCES_MAX = 5;
  private static final ByteString ZERO = bytes("\0");
  private static final ByteString SENTINEL = bytes("s");
  private static final Request READ_ALL =
      new Request(
          "KV/Range",
          RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build(),
          RangeResponse.getDefaultInstance());
  private static final Comparator<ByteString> BYTES =
      ByteString.unsignedLexicographicalComparator();

  /// The gateways' revision for each of etcd's, starting with revision 0.
  private final List<Long> ourRevisions = new ArrayList<>(List.of(0L));

  private final NavigableMap<Long, Long> realRevisions = new TreeMap<>(Map.of(0L, 0L));
  private final Map<String, Integer> outcomes = new TreeMap<>();
  private final Map<String, Long> millis = new TreeMap<>();
  private final List<String> differences = new ArrayList<>();
  private final long seed;
  private long highestHeader;
  private TestClient real;
  private TestClient ours;
  private TestClient.Stream<WatchResponse> realWatch;
  private TestClient.Stream<WatchResponse> ourWatch;

  EtcdComparison(long seed) {
    this.seed = seed;
  }

  /// Starts an etcd and a cluster, and fails if they differ.
  void run(Path folder, int count) throws Exception {
    try (var etcd = new EtcdProcess(folder.resolve("etcd"));
        var cluster = new TestEtcd(folder, 2)) {
      etcd.restart("data", etcd.url(), "--max-request-bytes=" + (3 << 19));
      real = cluster.connectTo(URI.create(etcd.url()).getPort());
      List<TestClient> gateways = List.of(cluster.connect(0), cluster.connect(1));
      gateways.forEach(EtcdComparison::awaitFirstAnswer);
      ours = gateways.getFirst();
      readAll();
      compare(
          new Request(
              "KV/Compact",
              CompactionRequest.newBuilder().setRevision(1).build(),
              CompactionResponse.getDefaultInstance()));
      realWatch = watchAll(real);
      ourWatch = watchAll(gateways.getLast());
      var requests = new RandomEtcdRequests(seed);
      for (int i = 0; i < count; i++) {
        if (requests.oneIn(20)) {
          ours = gateways.get(i % 2);
          readAll(); // Serializable reads are current from here on.
        }
        Request request = requests.next(current());
        if (request.message() instanceof CompactionRequest) {
          compareEvents();
        }
        compare(request);
      }
      compareEvents();
    }
    assertEquals(List.of(), differences);
    System.out.println(outcomes);
    System.out.println("milliseconds of waiting: " + millis);
    assertTrue(outcomes.get("event") > count / 10, outcomes::toString);
    assertTrue(outcomes.get("KV/Txn") > count / 10, outcomes::toString);
  }

  /// The first request opens the key space, which can outlast its timeout in a new, busy JVM.
  private static void awaitFirstAnswer(TestClient gateway) {
    assertTrue(
        Stream.generate(() -> answer(gateway, READ_ALL, READ_ALL.message()))
            .limit(10)
            .anyMatch(Message.class::isInstance));
  }

  private void readAll() {
    compare(READ_ALL);
  }

  private static TestClient.Stream<WatchResponse> watchAll(TestClient client) {
    var create = WatchCreateRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setPrevKv(true);
    var watch = client.open("Watch/Watch", WatchResponse.getDefaultInstance());
    assertTrue(
        watch.send(WatchRequest.newBuilder().setCreateRequest(create).build()).take().getCreated());
    return watch;
  }

  private void compare(Request request) {
    Supplier<String> context =
        () ->
            "seed %d, revision %d, %s %.3000s"
                .formatted(seed, current(), request.method(), request.message());
    Message translated = mapped(request.message(), this::toOurs, this::toOurs);
    Object expected = timed("etcd", () -> answer(real, request, request.message()));
    Object actual = timed(request.method(), () -> answer(ours, request, translated));
    if (expected instanceof Message theirs && actual instanceof Message response) {
      learn(revisionOf(theirs), revisionOf(response), context);
      expect(mapped(theirs, same -> same, same -> same), toReal(response), context);
      outcomes.merge(request.method(), 1, Integer::sum);
    } else {
      expect(expected, actual, context);
      outcomes.merge(expected.toString(), 1, Integer::sum);
    }
  }

  private <T> T timed(String name, Supplier<T> work) {
    long startNanos = System.nanoTime();
    T result = work.get();
    millis.merge(name, (System.nanoTime() - startNanos) / 1_000_000, Long::sum);
    return result;
  }

  private void expect(Object expected, Object actual, Supplier<String> context) {
    if (!expected.equals(actual)) {
      String difference =
          "%s%netcd: %.3000s%nours: %.3000s".formatted(context.get(), expected, actual);
      differences.add(difference.replaceAll("\\s+", " "));
    }
    assertTrue(differences.size() < DIFFERENCES_MAX, () -> String.join("\n", differences));
  }

  /// Returns the response, or the error as a text.
  private static Object answer(TestClient client, Request request, Message message) {
    try {
      return client.call(request.method(), message, request.responseType());
    } catch (EtcdException failure) {
      // Revisions of different lengths change the size of a request.
      return failure.status().name() + " " + failure.text().replaceAll("\\(\\d+ vs", "(N vs");
    }
  }

  private void learn(long theirs, long header, Supplier<String> context) {
    if (theirs > current()) {
      assertEquals(current() + 1, theirs, context);
      assertTrue(header > highestHeader, context);
      ourRevisions.add(header);
      realRevisions.put(header, theirs);
    }
    highestHeader = Math.max(highestHeader, header);
  }

  /// Compares the events since the last call, apart from their order within a revision.
  private void compareEvents() {
    compare(
        new Request(
            "KV/Put",
            PutRequest.newBuilder().setKey(SENTINEL).build(),
            PutResponse.getDefaultInstance()));
    List<Event> expected = timed("etcd's events", () -> eventsUpTo(realWatch, current()));
    List<Event> actual = new ArrayList<>();
    timed("events", () -> eventsUpTo(ourWatch, ourRevisions.getLast()))
        .forEach(event -> actual.add((Event) toReal(event)));
    // If a transaction both puts and deletes a key, the gateway reports only the net change.
    var counts =
        expected.stream()
            .collect(Collectors.groupingBy(EtcdComparison::place, Collectors.counting()));
    for (List<Event> events : List.of(expected, actual)) {
      events.removeIf(event -> counts.getOrDefault(place(event), 0L) > 1);
    }
    expected.sort(
        Comparator.comparingLong((Event event) -> event.getKv().getModRevision())
            .thenComparing(event -> event.getKv().getKey(), BYTES));
    assertEquals(expected, actual, () -> "seed " + seed + ", after " + differences);
    outcomes.merge("event", expected.size(), Integer::sum);
  }

  private static List<Object> place(Event event) {
    return List.of(event.getKv().getModRevision(), event.getKv().getKey());
  }

  private static List<Event> eventsUpTo(TestClient.Stream<WatchResponse> watch, long revision) {
    List<Event> events = new ArrayList<>();
    while (events.isEmpty() || events.getLast().getKv().getModRevision() < revision) {
      WatchResponse response = watch.take();
      assertFalse(response.getCanceled(), response::toString);
      events.addAll(response.getEventsList());
    }
    return events;
  }

  private long current() {
    return ourRevisions.size() - 1L;
  }

  private long toOurs(long revision) {
    return revision < 0
        ? revision
        : revision > current() ? Long.MAX_VALUE / 2 : ourRevisions.get((int) revision);
  }

  /// A header may be any revision before the next write. That of a key must be a write's.
  private Message toReal(Message message) {
    return mapped(
        message,
        header -> realRevisions.floorEntry(header).getValue(),
        exact -> realRevisions.getOrDefault(exact, -exact));
  }

  private static long revisionOf(Message response) {
    return ((ResponseHeader)
            response.getField(response.getDescriptorForType().findFieldByNumber(1)))
        .getRevision();
  }

  /// Maps all revisions, and removes what legitimately differs: ids, clocks and the order of sets.
  private static Message mapped(
      Message message, LongUnaryOperator headers, LongUnaryOperator others) {
    if (message instanceof ResponseHeader header) {
      return ResponseHeader.newBuilder()
          .setRevision(headers.applyAsLong(header.getRevision()))
          .build();
    }
    Message.Builder copy = normalized(message);
    message
        .getAllFields()
        .forEach(
            (field, value) -> {
              if (value instanceof Message inner) {
                copy.setField(field, mapped(inner, headers, others));
              } else if (value instanceof Long revision && field.getName().endsWith("revision")) {
                copy.setField(field, others.applyAsLong(revision));
              } else if (copy.getField(field) instanceof List<?> list
                  && list.getFirst() instanceof Message) {
                copy.setField(
                    field,
                    list.stream().map(inner -> mapped((Message) inner, headers, others)).toList());
              }
            });
    return copy.build();
  }

  private static Message.Builder normalized(Message message) {
    return switch (message) {
      case LeaseTimeToLiveResponse lease ->
          lease.toBuilder()
              .setTTL(Long.signum(lease.getTTL()))
              .clearKeys()
              .addAllKeys(lease.getKeysList().stream().sorted(BYTES).toList());
      case LeaseLeasesResponse all ->
          all.toBuilder()
              .clearLeases()
              .addAllLeases(
                  all.getLeasesList().stream()
                      .sorted(Comparator.comparingLong(LeaseStatus::getID))
                      .toList());
      default -> message.toBuilder();
    };
  }
}
