package meridian.client;

/// Thrown when a program aborts itself. The message contains the program's reason. The program had
/// no effect, and retrying gives the same result unless the data changes.
public final class GaveUpException extends PermanentException {
  private static final long serialVersionUID = 1;

  GaveUpException(String reason) {
    super(reason);
  }
}
