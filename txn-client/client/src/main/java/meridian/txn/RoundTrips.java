package meridian.txn;

/// Receives the wide-area round trips for which one caller has waited.
public interface RoundTrips {
  /// The kinds of requests.
  enum Request {
    READ,
    COMMIT,
    PROGRAM
  }

  void add(Request request, Crossing crossing, long nowMicros);

  /// Returns the number of round trips so far.
  long total();
}
