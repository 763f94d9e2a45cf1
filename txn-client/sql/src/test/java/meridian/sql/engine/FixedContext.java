package meridian.sql.engine;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import meridian.sql.engine.types.Context;

/// A context whose clocks stand still.
public record FixedContext(
    ZoneId zone,
    Instant transactionTime,
    RandomGenerator random,
    Map<String, String> settings,
    Runnable cancellation)
    implements Context {
  private static final Map<String, String> SETTINGS = Map.of("app.audit", "on");

  public FixedContext(String zone, Instant time) {
    this(ZoneId.of(zone), time, new SplittableRandom(1), SETTINGS, () -> {});
  }

  public FixedContext() {
    this("UTC", Instant.parse("2026-01-02T03:04:05.678901Z"));
  }

  public FixedContext(Runnable cancellation) {
    this(ZoneOffset.UTC, Instant.EPOCH, new SplittableRandom(1), SETTINGS, cancellation);
  }

  public FixedContext with(Map<String, String> others) {
    return new FixedContext(zone, transactionTime, random, others, cancellation);
  }

  @Override
  public RandomGenerator secureRandom() {
    return random;
  }

  @Override
  public Instant statementTime() {
    return transactionTime;
  }

  @Override
  public Instant clockTime() {
    return transactionTime;
  }

  @Override
  public Optional<String> setting(String name) {
    return Optional.ofNullable(settings.get(name));
  }

  @Override
  public void checkCanceled() {
    cancellation.run();
  }
}
