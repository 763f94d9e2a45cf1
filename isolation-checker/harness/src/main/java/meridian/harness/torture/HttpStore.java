package meridian.harness.torture;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import meridian.harness.workload.ClientOutcome;
import meridian.harness.workload.RangeQuery;
import meridian.harness.workload.Store;
import meridian.harness.workload.Txn;
import meridian.history.Op;
import meridian.history.Recorder;
import meridian.model.Key;
import tools.jackson.databind.JsonNode;

/// A workload's store over HTTP: each transaction is reads followed by a conditional commit.
final class HttpStore implements Store {
  private static final int ATTEMPTS_MAX = 4;
  private static final int PAGE_ROWS = 100;

  private final HttpApi api;
  private final RecordedSession session;

  HttpStore(HttpApi api, Recorder recorder) {
    this.api = api;
    this.session = new RecordedSession(recorder);
  }

  @Override
  public <T> ClientOutcome<T> transact(Function<Txn, T> work) {
    for (int attempt = 1; ; attempt++) {
      ClientOutcome<T> ended = session.record(ops -> new Attempt(ops).run(work));
      if (!(ended instanceof ClientOutcome.Aborted<T>) || attempt == ATTEMPTS_MAX) {
        return ended;
      }
    }
  }

  /// Sends a commit, and once more if its outcome is unknown.
  private ClientOutcome<JsonNode> commit(Map<String, ?> request) {
    ClientOutcome<JsonNode> first = api.call("commit", request);
    if (!(first instanceof ClientOutcome.Unknown<JsonNode>)) {
      return first;
    }
    ClientOutcome<JsonNode> second = api.call("commit", request);
    return second.isCommitted() || second.equals(HttpApi.CONFLICT) ? second : first;
  }

  @Override
  public void close() {}

  private static final class ReadFailed extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final class Attempt implements Txn {
    private final List<Op> ops;
    private final List<JsonNode> seen = new ArrayList<>();
    private final Map<String, Optional<String>> reads = new HashMap<>();
    private final Map<String, String> writes = new TreeMap<>();
    private final List<Map<String, String>> deletes = new ArrayList<>();

    Attempt(List<Op> ops) {
      this.ops = ops;
    }

    <T> ClientOutcome<T> run(Function<Txn, T> work) {
      T result;
      try {
        result = work.apply(this);
      } catch (ReadFailed failed) {
        return new ClientOutcome.Aborted<>("a read failed");
      }
      var puts =
          writes.entrySet().stream()
              .map(put -> Map.of("key", put.getKey(), "value", put.getValue()))
              .toList();
      Map<String, ?> request =
          puts.isEmpty() && deletes.isEmpty()
              ? Map.of("unchanged", seen)
              : Map.of(
                  "unchanged",
                  seen,
                  "put",
                  puts,
                  "delete",
                  deletes,
                  "requestId",
                  UUID.randomUUID());
      return switch (commit(request)) {
        case ClientOutcome.Committed<JsonNode> _ -> new ClientOutcome.Committed<>(result);
        case ClientOutcome.Aborted<JsonNode>(String why) -> new ClientOutcome.Aborted<>(why);
        case ClientOutcome.Unknown<JsonNode>(String why) -> new ClientOutcome.Unknown<>(why);
      };
    }

    @Override
    public Optional<String> read(String key) {
      Optional<String> value = get(key);
      ops.add(new Op.Read(key, value));
      return value;
    }

    @Override
    public void write(String key, String value) {
      writes.put(key, value);
      ops.add(new Op.Write(key, Optional.of(value)));
    }

    @Override
    public SortedMap<String, String> scan(RangeQuery query) {
      var rows = new ArrayList<Map.Entry<Key, String>>();
      var request =
          new HashMap<String, Object>(
              Map.of(
                  "start",
                  query.from(),
                  "end",
                  query.to(),
                  "reverse",
                  query.reverse(),
                  "limit",
                  Math.min(query.limit(), PAGE_ROWS)));
      JsonNode page;
      do {
        page = call("scan", request);
        for (JsonNode row : page.path("rows")) {
          rows.add(
              Map.entry(Key.utf8(row.required("key").asString()), row.path("value").asString()));
        }
        request.put("after", page.path("next").asString());
      } while (page.hasNonNull("next") && rows.size() < query.limit());
      return query.record(rows, ops::add);
    }

    @Override
    public void delete(String key) {
      deletes.add(Map.of("key", key));
      ops.add(new Op.Write(key, Optional.empty()));
    }

    @Override
    public List<String> readList(String key) {
      List<String> elements = get(key).map(list -> List.of(list.split(" "))).orElse(List.of());
      ops.add(new Op.ReadList(key, elements));
      return elements;
    }

    @Override
    public void append(String key, String element) {
      writes.put(key, get(key).map(list -> list + " " + element).orElse(element));
      ops.add(new Op.Append(key, element));
    }

    private Optional<String> get(String key) {
      return Optional.ofNullable(writes.get(key)).or(() -> reads.computeIfAbsent(key, this::fetch));
    }

    private Optional<String> fetch(String key) {
      return Optional.ofNullable(
          call("get", Map.of("keys", List.of(key))).at("/rows/0/value").stringValue(null));
    }

    /// Sends a read request, and saves the response's `seen` entries so that the commit can
    /// validate the read.
    private JsonNode call(String method, Map<String, ?> request) {
      if (!(api.call(method, request)
          instanceof ClientOutcome.Committed<JsonNode>(JsonNode response))) {
        throw new ReadFailed();
      }
      response.required("seen").forEach(seen::add);
      return response;
    }
  }
}
