package meridian.backup.etcd.source;

import java.util.Map;

/// A call to one member of etcd has failed.
final class CallException extends RuntimeException {
  private static final long serialVersionUID = 1;

  enum Kind {
    UNAVAILABLE,
    NEEDS_LOGIN,
    LOGINS_DISABLED,
    DENIED,
    COMPACTED,
    TOO_LARGE
  }

  /// etcd's errors are identified by their texts, as in its own client: several share a status
  /// code, and a cancelled watch has none.
  private static final Map<String, Kind> KINDS =
      Map.of(
          "invalid auth token", Kind.NEEDS_LOGIN,
          "revision of auth store is old", Kind.NEEDS_LOGIN,
          "user name is empty", Kind.NEEDS_LOGIN,
          "authentication is not enabled", Kind.LOGINS_DISABLED,
          "authentication failed", Kind.DENIED,
          "permission denied", Kind.DENIED,
          "has been compacted", Kind.COMPACTED,
          "message larger than max", Kind.TOO_LARGE);

  private final Kind kind;

  CallException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  CallException(String message) {
    this(
        KINDS.entrySet().stream()
            .filter(known -> message.contains(known.getKey()))
            .map(Map.Entry::getValue)
            .findAny()
            .orElse(Kind.UNAVAILABLE),
        message);
  }

  Kind kind() {
    return kind;
  }
}
