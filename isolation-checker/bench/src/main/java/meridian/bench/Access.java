package meridian.bench;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import meridian.client.ReadOptions;
import meridian.model.Isolation;

/// How clients ask for what a workload says.
///
/// @param isolation of transactions
/// @param reads of operations that only read
record Access(Isolation isolation, Reads reads, Mode mode) {
  /// How operations that write are done.
  enum Mode {
    /// By code of the client.
    INTERACTIVE,
    /// By the servers, which are sent a program.
    PROGRAMS;

    String title() {
      return name().toLowerCase(Locale.ROOT);
    }

    /// The mode of a name.
    ///
    /// @throws IllegalArgumentException if there is none, saying which there are
    static Mode titled(String title) {
      return Arrays.stream(values())
          .filter(mode -> mode.title().equals(title))
          .findFirst()
          .orElseThrow(
              () ->
                  new IllegalArgumentException(
                      "unknown mode '%s': expected one of %s"
                          .formatted(title, Arrays.stream(values()).map(Mode::title).toList())));
    }
  }

  /// How operations that only read are done.
  enum Reads {
    /// As a transaction of the level: of the strictest one, a strict read.
    LEVEL,
    STRICT,
    SESSION,
    STALE,
    NEAREST;

    String title() {
      return name().toLowerCase(Locale.ROOT);
    }

    /// The kind of a name.
    ///
    /// @throws IllegalArgumentException if there is none, saying which there are
    static Reads titled(String title) {
      return Arrays.stream(values())
          .filter(kind -> kind.title().equals(title))
          .findFirst()
          .orElseThrow(
              () ->
                  new IllegalArgumentException(
                      "unknown kind of read '%s': expected one of %s"
                          .formatted(title, Arrays.stream(values()).map(Reads::title).toList())));
    }
  }

  private static final Duration STALE_BY = Duration.ofSeconds(5);
  static final Access USUAL = new Access(Isolation.STRICT_SERIALIZABLE, Reads.LEVEL);

  Access {
    if (mode == Mode.PROGRAMS && isolation != Isolation.STRICT_SERIALIZABLE) {
      throw new IllegalArgumentException(
          "programs are always strictly serializable: omit --isolation or --mode programs");
    }
  }

  /// Of interactive transactions.
  Access(Isolation isolation, Reads reads) {
    this(isolation, reads, Mode.INTERACTIVE);
  }

  /// The same in another mode.
  Access in(Mode other) {
    return new Access(isolation, reads, other);
  }

  /// Whether what only reads is a transaction of the level, and not a read by itself.
  boolean readsInTransactions() {
    return reads == Reads.LEVEL && isolation != Isolation.STRICT_SERIALIZABLE;
  }

  /// Whether what only reads must hear of a majority, and not just of a replica near by.
  boolean readsFarAway() {
    return switch (reads) {
      case STRICT -> true;
      case LEVEL ->
          isolation == Isolation.STRICT_SERIALIZABLE || isolation == Isolation.SERIALIZABLE;
      case SESSION, STALE, NEAREST -> false;
    };
  }

  /// Whether what a transaction has read and then writes may have been written meanwhile.
  boolean losesUpdates() {
    return isolation == Isolation.READ_COMMITTED;
  }

  ReadOptions readOptions() {
    return switch (reads) {
      case LEVEL, STRICT -> ReadOptions.STRICT;
      case SESSION -> ReadOptions.SESSION;
      case STALE -> ReadOptions.stale(STALE_BY);
      case NEAREST -> ReadOptions.NEAREST;
    };
  }

  /// The level of a name.
  ///
  /// @throws IllegalArgumentException if there is none, saying which there are
  static Isolation level(String label) {
    List<Isolation> all = Arrays.asList(Isolation.values());
    return all.stream()
        .filter(level -> level.label().equals(label))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "unknown isolation level '%s': expected one of %s"
                        .formatted(label, all.stream().map(Isolation::label).toList())));
  }
}
