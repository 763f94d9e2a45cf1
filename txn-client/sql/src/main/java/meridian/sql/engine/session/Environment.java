package meridian.sql.engine.session;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import meridian.client.Database;
import meridian.model.Limits;
import meridian.model.RegionId;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.GrantTransfers;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.coordination.SharedSequences;
import meridian.sql.engine.Steps;
import meridian.sql.stats.Statistics;
import meridian.sql.syntax.SqlError;

/// What all statements of a session share.
final class Environment {
  private static final List<String> SEVERITIES =
      List.of("DEBUG", "LOG", "NOTICE", "WARNING", "ERROR");

  final Database kv;
  final Session.Options options;
  final Settings settings = new Settings();
  final Cancellation cancellation = new Cancellation();
  final Steps steps = new Steps(this::afterStep, cancellation::check);
  final Catalogs catalogs;
  final Statistics statistics;
  final SharedSequences sequences;

  /// The latest value that the session has drawn from each sequence, with the most recent last.
  final SequencedMap<Long, Long> drawn = new LinkedHashMap<>();

  final RandomGenerator random = new SplittableRandom();
  final RandomGenerator secureRandom = new SecureRandom();

  /// The messages of the running statement. Those of a run that does not stand are dropped.
  final List<Session.Notice> notices = new ArrayList<>();

  Instant statementTime = Instant.EPOCH;

  /// A limit beside `statement_timeout` that the session's owner has set; zero for none.
  Duration clientTimeout = Duration.ZERO;

  Environment(Database connection, Session.Options options) {
    this.kv = connection.withReservedKeys();
    this.options = options;
    this.statistics = new Statistics(connection);
    this.sequences = SharedSequences.of(connection);
    this.catalogs = new Catalogs(kv, options.database(), this::schemasOf, sequences::discardAll);
  }

  List<String> schemasOf(String searchPath) {
    return Setting.schemas(searchPath).stream()
        .map(name -> name.equals("$user") ? options.user() : name)
        .toList();
  }

  /// A statement that may commit in pieces has the whole `statement_timeout` for each of them.
  private void afterStep() {
    if (settings.find("meridian.large_changes").equals(Optional.of("pieces"))) {
      cancellation.restartTimeout();
    }
  }

  Instant now() {
    return options.clock().instant().truncatedTo(ChronoUnit.MICROS);
  }

  /// The time that a statement may take; zero for any.
  Duration timeout() {
    Duration own = settings.duration(Setting.STATEMENT_TIMEOUT);
    return own.isZero() || (!clientTimeout.isZero() && clientTimeout.compareTo(own) < 0)
        ? clientTimeout
        : own;
  }

  /// Returns the connection with a timeout that `statement_timeout` may have extended, up to the
  /// lifetime of a transaction.
  Database store() {
    long millis = Math.min(timeout().toMillis(), Limits.TXN_MILLIS_MAX);
    return millis > kv.options().timeout().toMillis()
        ? kv.withTimeout(Duration.ofMillis(millis))
        : kv;
  }

  /// Returns the tablespace whose copies the session reads: the chosen one, or else the oldest that
  /// its nearest region leads.
  long home(Catalog catalog) {
    String chosen = settings.get(Setting.HOME);
    return new Tablespaces(catalog)
        .ready().stream()
            .filter(
                one ->
                    chosen.isEmpty()
                        ? kv.region()
                            .map(RegionId::name)
                            .equals(Optional.of(one.regions().getFirst()))
                        : one.name().equalsIgnoreCase(chosen))
            .map(Definition.Tablespace::number)
            .findFirst()
            .orElse(Placement.DEFAULT_TABLESPACE);
  }

  void notice(String severity, SqlError message) {
    String least =
        settings.get(Setting.CLIENT_MIN_MESSAGES).replaceFirst("\\d", "").toUpperCase(Locale.ROOT);
    if (severity.equals("INFO") || SEVERITIES.indexOf(severity) >= SEVERITIES.indexOf(least)) {
      notices.add(new Session.Notice(severity, message));
    }
  }

  /// Returns an action that drops the later messages.
  Runnable noticesSavepoint() {
    int count = notices.size();
    return () -> notices.subList(count, notices.size()).clear();
  }

  void sendNotices() {
    notices.forEach(options.notices());
    notices.clear();
  }

  /// Takes over what a transaction has learned or changed, once it has committed.
  void committed(TransactionState transaction) {
    transaction.counters.keySet().forEach(sequences::discard);
    catalogs.confirm(transaction.catalog);
    if (transaction.hasDefined) {
      GrantTransfers.tryToFinish(kv, options.database());
    }
  }
}
