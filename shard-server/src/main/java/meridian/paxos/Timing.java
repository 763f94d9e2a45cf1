package meridian.paxos;

/// How long a group waits for what, in microseconds of the monotonic clock. Time is never a matter
/// of safety here, only of how soon the group goes on.
///
/// @param heartbeatMicros how often a leader speaks up
/// @param suspectMicros a leader unheard of for this long may be replaced; up to half as much again
///   is drawn at random, so that candidates do not meet
/// @param resendMicros an answer that is this late is asked for again
/// @param lagEntriesMax a follower that lacks no more entries is up to date, however old they are
public record Timing(
    long heartbeatMicros, long suspectMicros, long resendMicros, int lagEntriesMax) {
  private static final int LAG_ENTRIES_MAX = 512;

  /// By default enough for two of the largest transactions at 2 MB/s.
  private static final int TRANSFER_IN_SUSPECT_TIMES = 20;

  /// Fit for regions up to 300 ms apart: a dead leader is replaced within two seconds.
  public static final Timing WIDE_AREA = new Timing(100_000, 550_000, 400_000);

  /// With the default lag.
  public Timing(long heartbeatMicros, long suspectMicros, long resendMicros) {
    this(heartbeatMicros, suspectMicros, resendMicros, LAG_ENTRIES_MAX);
  }

  /// How long large messages from a node excuse its silence in a group (rule P10). They may belong
  /// to other groups, and so do not prove that its replica of this one works.
  long transferMicrosMax() {
    return TRANSFER_IN_SUSPECT_TIMES * suspectMicros;
  }
}
