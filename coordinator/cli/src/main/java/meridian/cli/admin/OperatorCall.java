package meridian.cli.admin;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLHandshakeException;
import meridian.client.Login;
import meridian.config.HealthToken;
import meridian.net.HostPort;
import meridian.server.ExitCode;
import meridian.tls.Certificates;
import meridian.tls.Credentials;
import meridian.tls.Handshakes;
import meridian.tls.TlsFiles;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/// Asks a node for something over HTTP, as whoever `MERIDIAN_USER` and `MERIDIAN_PASSWORD` name,
/// and prints what it says.
public final class OperatorCall {
  /// How an address with TLS begins.
  static final String SECURE = "https://";

  private static final int OK = 200;
  private static final int WHO = 401;
  private static final int UNREACHABLE = 503;

  /// A change of users waits for a majority of the directory, and a count of bytes for the disk.
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final PrintWriter out;
  private final PrintWriter err;
  private final String at;
  private final Optional<Credentials> certificates;
  private final OperatorClient client;

  /// @param at the health address of a node
  /// @param certificates if it has TLS
  OperatorCall(CommandSpec spec, String at, Optional<Credentials> certificates) {
    this.certificates = certificates;
    this.out = spec.commandLine().getOut();
    this.err = spec.commandLine().getErr();
    this.at = at.replaceFirst("^http://", "");
    this.client = new OperatorClient(certificates, Login.ofEnvironment(), PATIENCE);
  }

  /// @param at the health address of a node. Without a scheme, it has TLS if there are certificates
  ///   and it does not answer in plain text: a password must not be sent to find that out.
  /// @param tls what `--tls` says
  public static OperatorCall to(CommandSpec spec, String at, String tls) {
    String address =
        !tls.isBlank() && !at.contains("://") && refusesPlainText(at) ? SECURE + at : at;
    return new OperatorCall(
        spec,
        address,
        address.startsWith(SECURE) ? Optional.of(credentials(spec, tls)) : Optional.empty());
  }

  private static boolean refusesPlainText(String at) {
    try (var client = new OperatorClient(Optional.empty(), Optional.empty(), PATIENCE)) {
      client.probe(HostPort.parse(at));
      return false;
    } catch (IllegalArgumentException noAddress) {
      return false; // the call reports that
    } catch (IOException notAnswered) {
      return true;
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  private static Credentials credentials(CommandSpec spec, String tls) {
    try {
      TlsFiles files = TlsFiles.parse(tls, Path.of(""));
      if (files.isNone()) {
        throw new IllegalArgumentException("TLS wants certificates: name them with --tls");
      }
      return Certificates.open(files).current();
    } catch (IllegalArgumentException wrong) {
      throw new ParameterException(spec.commandLine(), String.valueOf(wrong.getMessage()), wrong);
    }
  }

  /// Asks for something that changes the cluster.
  ///
  /// @param shown what is printed of the answer
  /// @param wanted what to say if the address or the path cannot be one
  int post(String path, String body, UnaryOperator<String> shown, String wanted)
      throws InterruptedException {
    return call("POST", path, body, said -> out.println(shown.apply(said)), wanted);
  }

  /// Asks for something that is told.
  int get(String path, Consumer<String> then) throws InterruptedException {
    return call("GET", path, "", then, "--at wants HOST:PORT: ");
  }

  /// What a node tells at a path.
  ///
  /// @throws IllegalArgumentException if the address cannot be one
  /// @throws IOException if nobody answers, or it is not told
  public String fetch(String path) throws IOException, InterruptedException {
    HttpResponse<String> answer = send("GET", path, "");
    if (answer.statusCode() != OK) {
      throw new IOException(answer.body());
    }
    return answer.body();
  }

  /// Asks for something that changes the cluster, and returns what the node says.
  ///
  /// @throws IllegalArgumentException if the address cannot be one
  /// @throws IOException if nobody answers, or it cannot be; the message says why
  String send(String path) throws IOException, InterruptedException {
    HttpResponse<String> answer = send("POST", path, "");
    if (answer.statusCode() != OK) {
      throw new IOException(answer.body());
    }
    return answer.body();
  }

  private HttpResponse<String> send(String method, String path, String body)
      throws NoAnswer, InterruptedException {
    HostPort address =
        HostPort.parse(certificates.isPresent() ? at.substring(SECURE.length()) : at);
    try {
      return client.send(method, address, path, body);
    } catch (ConnectException | HttpTimeoutException silent) {
      throw new NoAnswer(
          "nobody answers at "
              + at
              + ": is it the health address of a node?"
              + doubt(method, silent, " "),
          silent);
    } catch (IOException failure) {
      throw new NoAnswer(at + ": " + explain(failure) + doubt(method, failure, ". "), failure);
    }
  }

  /// A change whose request may have arrived has an unknown outcome (rule C12).
  private static String doubt(String method, IOException failure, String separator) {
    boolean isUnsent =
        failure instanceof ConnectException
            || failure instanceof HttpConnectTimeoutException
            || failure instanceof SSLHandshakeException;
    return method.equals("GET") || isUnsent
        ? ""
        : separator + "If the request has arrived, it may still take effect";
  }

  /// A connection may also break after the node has received the request.
  private String explain(IOException failure) {
    String closed = "it closed the connection without an answer";
    return certificates
        .map(ours -> Handshakes.explain(failure, ours).orElse(closed + ": " + failure.getMessage()))
        .orElse(closed + "; if it has TLS, name certificates with --tls");
  }

  private int call(String method, String path, String body, Consumer<String> then, String wanted)
      throws InterruptedException {
    try {
      HttpResponse<String> answer = send(method, path, body);
      String said = answer.body().strip();
      return switch (answer.statusCode()) {
        case OK -> {
          then.accept(said);
          yield ExitCode.OK;
        }
        case WHO -> {
          err.println(
              "error: "
                  + said
                  + (said.equals(HealthToken.WANTED)
                      ? ""
                      : " (MERIDIAN_USER and MERIDIAN_PASSWORD)"));
          yield ExitCode.USAGE;
        }
        case UNREACHABLE -> {
          err.println("error: " + said);
          yield ExitCode.UNAVAILABLE;
        }
        default -> {
          err.println("error: " + said);
          yield ExitCode.USAGE;
        }
      };
    } catch (IllegalArgumentException wrong) {
      err.println("error: " + wanted + wrong.getMessage());
      return ExitCode.USAGE;
    } catch (NoAnswer failure) {
      err.println("error: " + failure.getMessage());
      return ExitCode.UNAVAILABLE;
    }
  }

  /// A request failed below HTTP. The message names the address and the cause.
  static final class NoAnswer extends IOException {
    private static final long serialVersionUID = 1;

    private NoAnswer(String message, IOException cause) {
      super(message, cause);
    }
  }
}
