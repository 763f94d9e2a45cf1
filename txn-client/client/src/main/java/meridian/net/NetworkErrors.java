package meridian.net;

import java.util.regex.Pattern;

/// Describes network failures without the details of the transport library.
public final class NetworkErrors {
  private static final Pattern SYSTEM_CALL =
      Pattern.compile("\\w+\\(\\.\\.\\) failed(?: with error\\(-?\\d+\\))?: ");

  private NetworkErrors() {}

  /// Returns the message without a prefix such as `finishConnect(..) failed with error(-111): `.
  public static String describe(Throwable failure) {
    String message = failure.getMessage();
    return message == null
        ? failure.getClass().getSimpleName()
        : SYSTEM_CALL.matcher(message).replaceAll("");
  }
}
