package meridian.sql.protocol;

import java.util.LinkedHashMap;
import java.util.Map;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.engine.types.SqlState;

/// The first message of a connection, which has no type byte.
public sealed interface StartupPacket {
  record SslRequest() implements StartupPacket {}

  record GssRequest() implements StartupPacket {}

  /// @param key the process ID and the secret of [BackendMessage.KeyData]
  record CancelRequest(long key) implements StartupPacket {}

  record Startup(int minorVersion, Map<String, String> parameters) implements StartupPacket {}

  /// @param body the message's bytes after its length field
  static StartupPacket decode(byte[] body) {
    var in = new WireInput(body, ClientEncoding.UTF8);
    int code = in.int32();
    StartupPacket message =
        switch (code) {
          case (1234 << 16) | 5678 -> new CancelRequest(in.int64());
          case (1234 << 16) | 5679 -> new SslRequest();
          case (1234 << 16) | 5680 -> new GssRequest();
          default -> startup(code >>> 16, code & 0xffff, in);
        };
    in.end();
    return message;
  }

  private static Startup startup(int major, int minor, WireInput in) {
    if (major != 3) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "unsupported frontend protocol %d.%d: the server supports 3.0", major, minor);
    }
    var parameters = new LinkedHashMap<String, String>();
    for (String name = in.string(); !name.isEmpty(); name = in.string()) {
      parameters.put(name, in.string());
    }
    return new Startup(minor, parameters);
  }
}
