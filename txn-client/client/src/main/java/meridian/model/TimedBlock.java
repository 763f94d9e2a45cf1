package meridian.model;

import java.util.Arrays;

/// Internal: a [WriteBlock] with the commit timestamps of its rows.
public final class TimedBlock {
  private final WriteBlock puts;

  /// The packed timestamp of each row, or one for all.
  private final long[] timestamps;

  private final Timestamp oldest;
  private final Timestamp newest;

  /// Takes one packed timestamp per row, or one for all. The caller must not modify them
  /// afterwards.
  public TimedBlock(WriteBlock puts, long... timestamps) {
    this.puts = puts;
    this.timestamps = timestamps;
    var extremes = Arrays.stream(timestamps).summaryStatistics();
    this.oldest = new Timestamp(extremes.getMin());
    this.newest = new Timestamp(extremes.getMax());
  }

  public WriteBlock puts() {
    return puts;
  }

  public Timestamp ts(int row) {
    return timestamps.length == 1 ? oldest : new Timestamp(timestamps[row]);
  }

  public Timestamp oldest() {
    return oldest;
  }

  public Timestamp newest() {
    return newest;
  }
}
