package meridian.coordinate;

/// How long an answer may take before others are asked for it too. Where answers take long because
/// there is much to do, that makes it more: so who has waited long lately waits longer before he
/// asks again.
final class Lateness {
  /// So many answers make up what is usual. One that met a dead leader hardly counts.
  private static final int SMOOTHING = 64;

  /// So many times the usual is late.
  private static final int TIMES = 2;

  /// However long all take, so many times the configured wait is late: a message may have been
  /// lost.
  private static final int TIMES_MAX = 6;

  private final long resendMicros;
  private long usualMicros;

  /// @param resendMicros nothing is late before that
  Lateness(long resendMicros) {
    this.resendMicros = resendMicros;
  }

  /// An answer has taken so long, from the first question on.
  void took(long micros) {
    usualMicros += (micros - usualMicros) / SMOOTHING;
  }

  /// How long to wait before asking again.
  long micros() {
    return Math.clamp(TIMES * usualMicros, resendMicros, TIMES_MAX * resendMicros);
  }
}
