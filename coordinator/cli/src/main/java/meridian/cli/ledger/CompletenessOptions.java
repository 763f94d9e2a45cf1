package meridian.cli.ledger;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.ledger.audit.Completeness;
import meridian.ledger.format.InvalidChain;
import meridian.model.ShardId;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// States how far an export is complete, and enforces the time that the user requires (rule T27).
final class CompletenessOptions {
  @Option(
      names = "--through",
      paramLabel = "TIME",
      description =
          "Fail unless all shards of the export are complete through this time, such as 2026-01-01T00:00:00Z.")
  private Optional<Instant> required = Optional.empty();

  @Option(
      names = "--retired",
      paramLabel = "SHARD",
      converter = ShardConverter.class,
      description =
          "Confirm that a shard, such as s2, no longer exists and that the export has the end of its chain. Repeatable.")
  private List<ShardId> retired = new ArrayList<>();

  static final class ShardConverter implements ITypeConverter<ShardId> {
    @Override
    public ShardId convert(String name) {
      if (!name.matches("s[1-9]\\d{0,8}")) {
        throw new TypeConversionException("expected a shard, such as s2");
      }
      return new ShardId(Integer.parseInt(name.substring(1)));
    }
  }

  boolean isPresent() {
    return required.isPresent() || !retired.isEmpty();
  }

  /// Applies the options to what an export shows.
  ///
  /// @throws InvalidChain if the export ends too early
  Completeness check(Completeness shown) {
    Completeness confirmed = shown;
    for (ShardId shard : retired) {
      confirmed = confirmed.retiring(shard);
    }
    Instant through = Instant.ofEpochMilli(confirmed.through().millis());
    if (required.filter(through::isBefore).isPresent()) {
      throw new InvalidChain(
          "shard %s is complete only through %s, not through %s: %s"
              .formatted(confirmed.shortest(), through, required.orElseThrow(), remedy(confirmed)));
    }
    return confirmed;
  }

  static void report(Completeness completeness, LedgerSubcommand command) {
    command.note(
        "all shards are complete through "
            + LedgerOutputFields.time(completeness.through())
            + (completeness.isPruned()
                ? ", except for pruned blocks, which may hold parts of the oldest transactions"
                : ""));
    if (!completeness.ahead().isEmpty()) {
      command.warn(
          "later commits in %s are not verified, because shard %s ends at that time and may lack parts of them: %s"
              .formatted(completeness.ahead(), completeness.shortest(), remedy(completeness)));
    }
  }

  private static String remedy(Completeness completeness) {
    ShardId shard = completeness.shortest();
    return completeness.mayBeRetired().contains(shard)
        ? "export again or, if that shard no longer exists, specify --retired " + shard
        : "export again";
  }
}
