package meridian.conformance;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/// Two addresses with scripted answers, whose JSON is written with single quotes.
///
/// On a slow machine, a client may give up an attempt before its answer arrives. Tests therefore
/// set a standing answer for each call, and inspect the requests afterwards.
final class ScriptedGateway implements AutoCloseable {
  static final Answer DISCONNECT = request -> request.exchange.close();
  static final Answer SILENCE = _ -> {};

  private final List<HttpServer> servers = new ArrayList<>();
  private final Map<String, Answer> answers = new ConcurrentHashMap<>();
  private final List<Request> requests = new CopyOnWriteArrayList<>();

  interface Answer {
    void to(Request request) throws IOException, InterruptedException;
  }

  record Request(String call, int port, JsonNode body, HttpExchange exchange) {
    String field(String name) {
      return body.path(name).asString();
    }

    /// Begins a response, and leaves it open.
    void stream(int status, String text) throws IOException {
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
      exchange.getResponseBody().flush();
    }
  }

  ScriptedGateway() throws IOException {
    on("status", success("'epoch':'first'"));
    for (int i = 0; i < 2; i++) {
      var server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
      server.setExecutor(Thread::startVirtualThread);
      server.createContext("/v1/", this::handle);
      server.start();
      servers.add(server);
    }
  }

  static Answer response(int status, String text) {
    return request -> {
      request.stream(status, text);
      request.exchange.close();
    };
  }

  static Answer success(String fields) {
    return response(200, "{'session':'s1'," + fields + "}\n");
  }

  static Answer failure(String reason, String fields) {
    return response(
        400, "{'error':{'reason':'%s','message':'scripted',%s}}\n".formatted(reason, fields));
  }

  /// Forgets the requests of a call, and sets its next answers. The last one repeats.
  void on(String call, Answer... sequence) {
    var count = new AtomicInteger();
    requests.removeIf(request -> request.call.equals(call));
    answers.put(
        call,
        request -> sequence[Math.min(count.getAndIncrement(), sequence.length - 1)].to(request));
  }

  List<Request> requests(String call) {
    return requests.stream().filter(request -> request.call.equals(call)).toList();
  }

  /// The distinct values of a field in the requests of a call.
  Set<String> values(String call, String field) {
    return requests(call).stream().map(request -> request.field(field)).collect(Collectors.toSet());
  }

  String addresses() {
    return servers.stream()
        .map(server -> "127.0.0.1:" + server.getAddress().getPort())
        .collect(Collectors.joining(","));
  }

  private void handle(HttpExchange exchange) throws IOException {
    String call = exchange.getRequestURI().getPath().substring("/v1/".length());
    var request =
        new Request(
            call,
            exchange.getLocalAddress().getPort(),
            Driver.JSON.readTree(exchange.getRequestBody()),
            exchange);
    requests.add(request);
    try {
      answers.getOrDefault(call, SILENCE).to(request);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    servers.forEach(server -> server.stop(0));
  }
}
