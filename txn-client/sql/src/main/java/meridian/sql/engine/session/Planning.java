package meridian.sql.engine.session;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.model.RegionId;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.engine.table.Schemas;
import meridian.sql.engine.table.Storage;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.engine.types.EnumType;
import meridian.sql.engine.types.Peers;
import meridian.sql.engine.types.SessionFacts;
import meridian.sql.engine.types.SessionServices;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.SystemObjects;
import meridian.sql.stats.TableStatistics;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The context of a session outside a run, which suffices to bind statements and to format values.
class Planning implements StorageContext, SessionFacts {
  final Environment environment;
  final TransactionState state;

  Planning(Environment environment, TransactionState state) {
    this.environment = environment;
    this.state = state;
  }

  @Override
  public Schemas catalog() {
    return environment.catalogs.schemas(
        state.catalog,
        state.temporary.definitions(),
        environment.settings.get(Setting.SEARCH_PATH));
  }

  @Override
  public TableStatistics statistics(TableDefinition table) {
    return environment.statistics.of(table.keys());
  }

  @Override
  public void observe(TableDefinition table, long rows, boolean isAll) {
    environment.statistics.observe(table.keys(), rows, isAll);
  }

  @Override
  public Storage storage() {
    throw SqlError.unsupported(
        "reading a table outside a statement", "use no function that does so in a domain's check");
  }

  @Override
  public ZoneId zone() {
    return environment.settings.zone();
  }

  @Override
  public Instant transactionTime() {
    return state.time;
  }

  @Override
  public Instant statementTime() {
    return environment.statementTime;
  }

  @Override
  public Instant clockTime() {
    return environment.now();
  }

  @Override
  public RandomGenerator random() {
    return environment.random;
  }

  @Override
  public RandomGenerator secureRandom() {
    return environment.secureRandom;
  }

  @Override
  public Optional<String> setting(String name) {
    return environment.settings.find(name);
  }

  @Override
  public String user() {
    return environment.options.user();
  }

  @Override
  public String database() {
    return environment.databaseName();
  }

  @Override
  public Map<String, String> settings() {
    return Stream.of(Setting.values())
        .collect(Collectors.toMap(one -> one.label, environment.settings::get));
  }

  @Override
  public void set(String setting, @Nullable String value, boolean isLocal) {
    environment.settings.set(setting, value, isLocal);
  }

  @Override
  public int processId() {
    return environment.options.processId();
  }

  @Override
  public Peers peers() {
    return environment.peers;
  }

  @Override
  public boolean signal(int pid, boolean terminates) {
    // A second run would not find the sessions that the first has ended.
    storage().checkDefinitions(state.catalog);
    state.hasActedOutside = true;
    return environment.peers.signal(pid, terminates);
  }

  @Override
  public SessionServices services() {
    return new Services(this);
  }

  @Override
  public SystemObjects objects() {
    return catalog().objects();
  }

  @Override
  public boolean isNewLabel(EnumType type, String label) {
    return state.newLabels.contains(type.oid(), label);
  }

  @Override
  public void sleep(Duration time) {
    var _ =
        environment.cancellation.interruptibly(
            () -> {
              try {
                environment.options.sleeper().sleep(time);
                return time;
              } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw SqlState.QUERY_CANCELED.error("canceling statement due to an interrupt");
              }
            });
  }

  @Override
  public boolean assumesText() {
    return environment.settings.assumesText;
  }

  @Override
  public void checkCanceled() {
    environment.cancellation.check();
  }

  @Override
  public int extraFloatDigits() {
    return Integer.parseInt(environment.settings.get(Setting.EXTRA_FLOAT_DIGITS));
  }

  /// Ignores a failover, which would otherwise store new rows in another region.
  @Override
  public String home() {
    var tablespaces = new Tablespaces(state.catalog);
    Optional<RegionId> region = environment.kv.firstRegion();
    if (region.isEmpty()
        && environment.settings.get(Setting.HOME).isEmpty()
        && !tablespaces.ready().isEmpty()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "the session's home is unknown, since its first coordinator has not answered: set meridian.home");
    }
    long number = environment.home(state.catalog, region);
    if (number == Placement.DEFAULT_TABLESPACE) {
      storage().useCatalog(state.catalog.database()); // The region may have got a tablespace since.
    }
    return tablespaces.name(number);
  }

  @Override
  public void countInserts(TableDefinition table, long rows) {
    environment.statistics.countInserts(table.keys(), rows);
  }
}
