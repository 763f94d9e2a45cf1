package meridian.config;

import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// What a process does about users besides looking at their rights.
///
/// @param staleAfter for how long it goes by what it last heard of them; nothing for ever
/// @param audit the file that tells who has logged in, was refused, or has changed something
/// @param healthToken that its health address asks for
public record RightsConfig(
    Optional<Duration> staleAfter, Optional<Path> audit, Optional<HealthToken> healthToken) {
  /// The usual.
  public static final RightsConfig NONE =
      new RightsConfig(Optional.empty(), Optional.empty(), Optional.empty());

  private static final String STALE_AFTER = "stale-after";
  private static final String AUDIT = "audit";

  /// It looks twice a second, and the directory may change its leader meanwhile.
  private static final Duration STALE_LEAST = Duration.ofSeconds(5);

  static RightsConfig read(Section top) {
    Optional<HealthToken> healthToken = HealthToken.read(top);
    Section rights = top.below("rights");
    Optional<Duration> staleAfter = Optional.empty();
    if (rights.has(STALE_AFTER)) {
      long least = STALE_LEAST.toNanos() / 1_000;
      Duration told = Duration.of(rights.micros(STALE_AFTER, least), ChronoUnit.MICROS);
      if (told.compareTo(STALE_LEAST) < 0) {
        rights.complain(STALE_AFTER, "expected 5s or more: a leader election can take that long");
      }
      staleAfter = Optional.of(told);
    }
    Optional<Path> audit =
        rights.has(AUDIT) ? rights.path(AUDIT, "expected a file") : Optional.empty();
    rights.end();
    return new RightsConfig(staleAfter, audit, healthToken);
  }
}
