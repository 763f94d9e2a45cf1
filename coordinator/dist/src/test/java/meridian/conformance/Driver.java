package meridian.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// A process that makes one call of a client for each command, concurrently.
///
/// A command is a line of JSON with an `id`, an `op`, arguments, and the object `on` which to call
/// it. An object has the id of the command that created it. The reply has the `id`, and a `result`
/// or an `error`. Before that, `transact` sends `attempt` whenever its function begins. The
/// function then waits for the command `return` or `throw`.
///
/// A key is text, or a list of tuple parts such as `s:text`, `n:7`, `x:00ff`, `b:true` and
/// `u:UUID`. A row is `KEY=VALUE`, and a deletion is `KEY`. Times are in seconds, and 64-bit
/// numbers are text.
final class Driver implements AutoCloseable {
  static final ObjectMapper JSON = new ObjectMapper();

  private final Installation installation;
  private final Process process;
  private final PrintWriter commands;
  private final CompletableFuture<Void> reader;
  private final AtomicInteger lastId = new AtomicInteger();
  private final Map<Integer, BlockingQueue<JsonNode>> replies = new ConcurrentHashMap<>();

  /// The client has reported an error: its reason, `UNKNOWN` for an unknown outcome, or `THROWN`
  /// for the exception of a transaction's function.
  static final class Failed extends RuntimeException {
    final String reason;

    Failed(String reason, String message) {
      super(reason + ": " + message);
      this.reason = reason;
    }
  }

  Driver(Installation installation) throws IOException {
    this.installation = installation;
    process = installation.command("driver").redirectError(ProcessBuilder.Redirect.INHERIT).start();
    commands = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
    reader = Tasks.start(installation, this::readReplies);
  }

  /// Runs a test with all languages at once.
  static void each(ThrowingConsumer<Driver> test) {
    Tasks.each(
        Installation.all(),
        installation -> {
          try (var driver = new Driver(installation)) {
            test.accept(driver);
          }
        });
  }

  static void assertFails(String reason, Executable call) {
    Failed failed = assertThrows(Failed.class, call);
    assertEquals(reason, failed.reason, failed::getMessage);
  }

  static List<String> texts(JsonNode array) {
    List<String> texts = new ArrayList<>();
    array.forEach(element -> texts.add(element.asString()));
    return texts;
  }

  Handle connect(String gateways, Object... options) {
    var defaults =
        Stream.<Object>of("gateways", gateways, "timeout", Tasks.PATIENCE.toSeconds() / 2);
    return new Handle(0).open("connect", Stream.concat(defaults, Stream.of(options)).toArray());
  }

  private void readReplies() throws IOException {
    var lines = process.inputReader(StandardCharsets.UTF_8);
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      JsonNode reply = JSON.readTree(line);
      repliesTo(reply.required("id").asInt()).add(reply);
    }
  }

  private BlockingQueue<JsonNode> repliesTo(int id) {
    return replies.computeIfAbsent(id, _ -> new LinkedBlockingQueue<>());
  }

  /// A command, and the object that it creates. Arguments are alternating names and values.
  final class Handle {
    final int id;

    private Handle(int id) {
      this.id = id;
    }

    /// Sends a command without waiting for it.
    Handle begin(String op, Object... arguments) {
      var sent = new Handle(lastId.incrementAndGet());
      var command = JSON.createObjectNode().put("id", sent.id).put("op", op).put("on", id);
      for (int i = 0; i < arguments.length; i += 2) {
        command.set((String) arguments[i], JSON.valueToTree(arguments[i + 1]));
      }
      commands.println(command);
      return sent;
    }

    /// Waits for the next reply to this command.
    JsonNode reply() {
      try {
        for (long second = 0; second < Tasks.PATIENCE.toSeconds() && !reader.isDone(); second++) {
          JsonNode reply = repliesTo(id).poll(1, TimeUnit.SECONDS);
          if (reply != null && reply.has("error")) {
            throw new Failed(reply.path("error").asString(), reply.path("message").asString());
          } else if (reply != null) {
            return reply;
          }
        }
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
      throw new AssertionError("no reply from the " + installation + " driver, " + process);
    }

    JsonNode result() {
      return reply().required("result");
    }

    Handle open(String op, Object... arguments) {
      Handle sent = begin(op, arguments);
      sent.result();
      return sent;
    }

    JsonNode call(String op, Object... arguments) {
      return begin(op, arguments).result();
    }

    String get(Object key) {
      return call("get", "key", key).asString();
    }

    void put(Object key, String value) {
      call("put", "key", key, "value", value);
    }

    String add(String key, long delta) {
      return call("add", "key", key, "number", String.valueOf(delta)).asString();
    }

    List<String> scan(Object... arguments) {
      return texts(open("scan", arguments).call("take", "limit", Integer.MAX_VALUE));
    }

    boolean isHeld() {
      return call("held").booleanValue();
    }

    /// Runs the body as the function of a transaction, which throws if one of its calls fails.
    void transact(Consumer<Handle> body) {
      Handle tx = begin("transact");
      while (tx.reply().has("attempt")) {
        try {
          body.accept(tx);
          tx.call("return");
        } catch (Failed failed) {
          tx.call("throw");
        }
      }
    }

    /// Returns the next revision of a watch that does not merely report progress.
    JsonNode nextChanges() {
      while (true) {
        JsonNode revision = call("nextRevision");
        if (!revision.required("changes").isEmpty()) {
          return revision;
        }
      }
    }
  }

  @Override
  public String toString() {
    return installation.toString();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
