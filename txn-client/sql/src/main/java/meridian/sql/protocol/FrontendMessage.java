package meridian.sql.protocol;

import java.util.List;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.engine.session.Format;
import org.jspecify.annotations.Nullable;

/// A message from a client, after its [StartupPacket].
public sealed interface FrontendMessage {
  enum Target {
    STATEMENT,
    PORTAL
  }

  record Password(String secret) implements FrontendMessage {
    @Override
    public String toString() {
      return "Password";
    }
  }

  record Query(String sql) implements FrontendMessage {}

  record Parse(String name, String sql, List<Integer> types) implements FrontendMessage {}

  record Bind(
      String portal,
      String statement,
      List<Format> formats,
      List<byte @Nullable []> values,
      List<Format> resultFormats)
      implements FrontendMessage {}

  record Describe(Target target, String name) implements FrontendMessage {}

  /// Executes a portal.
  ///
  /// @param rowsMax the maximum number of rows to return; zero or less for all
  record Execute(String portal, int rowsMax) implements FrontendMessage {}

  record Close(Target target, String name) implements FrontendMessage {}

  record Sync() implements FrontendMessage {}

  record Flush() implements FrontendMessage {}

  @SuppressWarnings("ArrayRecordComponent") // never compared
  record CopyData(byte[] data) implements FrontendMessage {}

  record CopyDone() implements FrontendMessage {}

  record CopyFail(String reason) implements FrontendMessage {}

  record FunctionCall() implements FrontendMessage {}

  record Terminate() implements FrontendMessage {}

  /// Whether a message can start with this byte. If not, the message boundaries are lost.
  static boolean isType(int type) {
    return "pQPBDECSHdcfFX".indexOf(type) >= 0;
  }

  /// @param body the message's bytes after its length field
  static FrontendMessage decode(int type, byte[] body, ClientEncoding encoding) {
    var in = new WireInput(body, encoding);
    FrontendMessage message =
        switch (type) {
          case 'p' -> new Password(in.string());
          case 'Q' -> new Query(in.string());
          case 'P' -> new Parse(in.string(), in.string(), in.list(in::int32));
          case 'B' ->
              new Bind(
                  in.string(),
                  in.string(),
                  formats(in),
                  in.<byte @Nullable []>list(in::value),
                  formats(in));
          case 'D' -> new Describe(target(in), in.string());
          case 'E' -> new Execute(in.string(), in.int32());
          case 'C' -> new Close(target(in), in.string());
          case 'S' -> new Sync();
          case 'H' -> new Flush();
          case 'd' -> new CopyData(in.rest());
          case 'c' -> new CopyDone();
          case 'f' -> new CopyFail(in.string());
          case 'F' -> {
            in.rest();
            yield new FunctionCall();
          }
          case 'X' -> new Terminate();
          default -> throw in.malformed("unknown message type " + type);
        };
    in.end();
    return message;
  }

  private static List<Format> formats(WireInput in) {
    return in.list(
        () ->
            switch (in.int16()) {
              case 0 -> Format.TEXT;
              case 1 -> Format.BINARY;
              default -> throw in.malformed("a format code must be 0 or 1");
            });
  }

  private static Target target(WireInput in) {
    return switch (in.int8()) {
      case 'S' -> Target.STATEMENT;
      case 'P' -> Target.PORTAL;
      default -> throw in.malformed("the target must be S or P");
    };
  }
}
