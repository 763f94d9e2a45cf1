package meridian.simulate.network;

/// Measures the longest interval without an event.
final class Pauses {
  private long lastMicros;
  private long longestMicros;

  void record(long nowMicros) {
    longestMicros = Math.max(longestMicros, nowMicros - lastMicros);
    lastMicros = nowMicros;
  }

  /// Returns the longest pause since the last call, including one that has not ended.
  long take(long nowMicros) {
    record(nowMicros);
    long longest = longestMicros;
    longestMicros = 0;
    return longest;
  }
}
