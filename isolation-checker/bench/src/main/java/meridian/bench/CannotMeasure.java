package meridian.bench;

/// Something is missing, or does not start; its message is for people.
final class CannotMeasure extends Exception {
  private static final long serialVersionUID = 1;

  CannotMeasure(String message) {
    super(message);
  }

  CannotMeasure(String message, Throwable cause) {
    super(message, cause);
  }
}
