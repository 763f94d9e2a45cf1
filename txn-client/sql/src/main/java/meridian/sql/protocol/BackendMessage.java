package meridian.sql.protocol;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.engine.session.Format;
import meridian.sql.engine.session.Session;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.types.EnumType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.ObjectNameType;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// A message to a client.
public sealed interface BackendMessage {
  /// The messages without content.
  enum Signal implements BackendMessage {
    PARSE_COMPLETE('1'),
    BIND_COMPLETE('2'),
    CLOSE_COMPLETE('3'),
    NO_DATA('n'),
    EMPTY_QUERY('I'),
    PORTAL_SUSPENDED('s'),
    COPY_DONE('c');

    private final char type;

    Signal(char type) {
      this.type = type;
    }
  }

  enum Severity {
    DEBUG,
    LOG,
    INFO,
    NOTICE,
    WARNING,
    ERROR,
    FATAL
  }

  record PasswordRequest() implements BackendMessage {}

  record AuthenticationOk() implements BackendMessage {}

  /// Offers protocol version 3 instead of a later version.
  record NegotiateVersion(List<String> unknownOptions) implements BackendMessage {}

  record KeyData(long key) implements BackendMessage {}

  record ParameterStatus(String name, String value) implements BackendMessage {}

  /// The ReadyForQuery message.
  record Ready(Session.Status status) implements BackendMessage {}

  record ParameterDescription(List<Integer> types) implements BackendMessage {}

  record RowDescription(List<Field> columns, List<Format> formats) implements BackendMessage {}

  record DataRow(List<byte @Nullable []> values) implements BackendMessage {}

  record NotificationResponse(int sender, String channel, String payload)
      implements BackendMessage {}

  record Complete(String tag) implements BackendMessage {}

  record CopyStart(boolean isIn, Format format, int columns) implements BackendMessage {}

  @SuppressWarnings("ArrayRecordComponent") // encoded at once, and never compared
  record CopyData(byte[] data) implements BackendMessage {}

  /// An error or a notice.
  ///
  /// @param fields optional fields by their codes, such as `n` for a constraint
  record Report(Severity severity, String state, String message, Map<Character, String> fields)
      implements BackendMessage {}

  default byte[] encode(ClientEncoding encoding) {
    var out = new WireOutput(encoding.charset());
    return switch (this) {
      case Signal signal -> out.toMessage(signal.type);
      case PasswordRequest() -> out.int32(3).toMessage('R');
      case AuthenticationOk() -> out.int32(0).toMessage('R');
      case NegotiateVersion(var options) -> {
        out.int32(3 << 16).int32(options.size());
        options.forEach(out::string);
        yield out.toMessage('v');
      }
      case KeyData(long key) -> out.int64(key).toMessage('K');
      case ParameterStatus(var name, var value) -> out.string(name).string(value).toMessage('S');
      case Ready(var status) ->
          out.int8(
                  switch (status) {
                    case IDLE -> 'I';
                    case IN_TRANSACTION -> 'T';
                    case FAILED -> 'E';
                  })
              .toMessage('Z');
      case ParameterDescription(var types) -> out.list(types, out::int32).toMessage('t');
      case RowDescription(var columns, var formats) -> {
        Iterator<Format> format = formats.iterator();
        yield out.list(columns, column -> describe(column, format.next(), out)).toMessage('T');
      }
      case DataRow(var values) -> out.<byte @Nullable []>list(values, out::value).toMessage('D');
      case NotificationResponse(int sender, var channel, var payload) ->
          out.int32(sender).string(channel).string(payload).toMessage('A');
      case Complete(var tag) -> out.string(tag).toMessage('C');
      case CopyStart(boolean isIn, var format, int columns) ->
          out.int8(format.code())
              .list(Collections.nCopies(columns, format.code()), out::int16)
              .toMessage(isIn ? 'G' : 'H');
      case CopyData(var data) -> out.bytes(data).toMessage('d');
      case Report(var severity, var state, var message, var fields) -> {
        out.int8('S').string(severity.name()).int8('V').string(severity.name());
        out.int8('C').string(state).int8('M').string(message);
        fields.forEach((code, text) -> out.int8(code).string(text));
        yield out.int8(0).toMessage(severity.compareTo(Severity.ERROR) < 0 ? 'N' : 'E');
      }
    };
  }

  /// A column of a domain is described by its base type.
  private static void describe(Field column, Format format, WireOutput out) {
    Type<?> type = column.type().base();
    out.string(column.name()).int32(column.origin().relation()).int16(column.origin().column());
    out.int32(type.oid()).int16(size(type));
    out.int32(
        column.type() instanceof DomainType<?> domain ? domain.baseModifier() : column.modifier());
    out.int16(format.code());
  }

  /// Returns the `typlen` of a type, which is negative if its values vary in size.
  private static int size(Type<?> type) {
    if (type instanceof EnumType || type instanceof ObjectNameType) {
      return 4;
    }
    return switch (type.name()) {
      case "bool", "char" -> 1;
      case "int2" -> 2;
      case "int4", "float4", "oid", "xid", "date", "void" -> 4;
      case "int8", "float8", "time", "timestamp", "timestamptz" -> 8;
      case "timetz" -> 12;
      case "interval", "uuid" -> 16;
      case "name" -> 64;
      default -> -1;
    };
  }
}
