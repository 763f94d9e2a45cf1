package meridian.sql.h2;

import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import meridian.client.ReadTransaction;
import meridian.client.Snapshot;
import meridian.client.Transaction;
import meridian.sql.bind.BoundDefinition;
import meridian.sql.bind.SessionFacts;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.SearchPath;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.coordination.AdvisoryLocks;
import meridian.sql.dialect.Dialect;
import meridian.sql.h2.correct.CancellableCollation;
import meridian.sql.h2.correct.RejectingJavaObjectSerializer;
import meridian.sql.h2.correct.SystemTables;
import meridian.sql.h2.correct.ViewRenameUpdater;
import meridian.sql.h2.function.TextFunctions;
import meridian.sql.h2.internals.H2Internals;
import meridian.sql.h2.operator.JoinMemoryBudget;
import meridian.sql.stats.Statistics;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementText;
import org.h2.engine.Database;
import org.h2.engine.SessionLocal;
import org.h2.engine.User;
import org.h2.jdbc.JdbcConnection;
import org.h2.message.DbException;
import org.h2.mode.DefaultNullOrdering;
import org.h2.table.Table;
import org.h2.table.TableView;
import org.h2.util.StringUtils;
import org.h2.util.TimeZoneProvider;
import org.h2.value.Value;

/// An in-memory H2 database that holds the schema but no rows. Each connection has its own, so
/// connections never wait for each other's H2 locks, and uncommitted schema changes stay private.
public final class Engine implements AutoCloseable {
  /// The name of the only schema. Stored views and CHECK expressions contain it, so it must never
  /// change.
  public static final String SCHEMA = "main";

  private static final String SETTINGS =
      ";MODE=PostgreSQL;DATABASE_TO_UPPER=FALSE;CASE_INSENSITIVE_IDENTIFIERS=TRUE"
          + ";DB_CLOSE_ON_EXIT=FALSE;BUILTIN_ALIAS_OVERRIDE=TRUE;JAVA_OBJECT_SERIALIZER='"
          + RejectingJavaObjectSerializer.class.getName()
          + "'";

  /// H2 keywords that are allowed as identifiers, because they are common column names.
  private static final String NO_KEYWORDS =
      "KEY, VALUE, YEAR, MONTH, DAY, HOUR, MINUTE, SECOND, USER";

  private static final int SESSION_ID = 1_000;
  private static final int ROW_NUMBER_RANDOM_BITS = 21;

  /// The last number that this process assigned to a row without a primary key.
  private static final AtomicLong ROW_NUMBER = new AtomicLong();

  private volatile H2 h2 = H2.start();

  private Optional<KvSchema> schema = Optional.empty();
  private final Sequences sequences = new Sequences();

  private final PlanCorrector corrections = new PlanCorrector(this);
  private final TransactionTime time = new TransactionTime(this);
  private final EngineOperators operators = new EngineOperators(this);
  private H2Environment environment =
      new H2Environment(h2.session(), Profile.JDBC, Optional.empty(), this::searchPath);
  private final DeclaredTypes declaredTypes = new DeclaredTypes(this);
  private final DeferredConstraints deferred = new DeferredConstraints(this);
  private final DdlBatching steps = new DdlBatching();
  private final SessionPlacement placement = new SessionPlacement();
  private final DdlScanLimiter existingRows = new DdlScanLimiter();
  private Catalog catalog = Catalog.EMPTY;
  private long numberLast;

  /// The catalog that is being installed, whose views may already need its enums.
  private Optional<Catalog> installing = Optional.empty();

  private List<String> searchedSchemas = SearchPath.DEFAULT;
  private SearchPath.LetterCase letterCase = SearchPath.LetterCase.IGNORED;
  private Predicate<String> isOwnDatabase = SearchPath.ANY_DATABASE;

  /// The error messages of stored expressions that cannot be compiled, by expression text.
  private SortedMap<String, String> invalid = new TreeMap<>();

  private Optional<StatementRun> run = Optional.empty();
  private Optional<RowLocks> rowLocks = Optional.empty();
  private Optional<AdvisoryLocks> advisoryLocks = Optional.empty();
  private long executionId;
  private long rowsAdded;

  /// The numbers of the tables whose changes ignore foreign keys.
  private Set<Long> uncheckedTables = Set.of();

  private final List<Runnable> afterRun = new ArrayList<>();
  private WriteStrategy writes = WriteStrategy.DIRECT;
  private BeforeImages beforeImages = new BeforeImages();
  private RowOrder order = new RowOrder(beforeImages, Optional.empty(), true);
  private final Routines routines = new Routines(this);
  private TriggerQueue triggers = new TriggerQueue();
  private boolean isAltering;
  private boolean isConverting;
  private boolean dropsWithViews;
  private boolean keepsForeignKeys;
  private boolean isBulkLoad;
  private Optional<CopyProgress> copy = Optional.empty();
  private Optional<Class<?>> postgresTextCast = Optional.empty();
  private boolean hasReadCatalog;

  /// Present while a schema change runs.
  private Optional<DefinitionRun> definition = Optional.empty();

  /// The catalog that H2 holds after the last schema change, if the complete one differs from it.
  private Optional<Catalog> incomplete = Optional.empty();

  private final Set<String> warnings = new LinkedHashSet<>();

  /// Updates dependent views; present only while a statement renames a table or column.
  private Optional<ViewRenameUpdater> views = Optional.empty();

  private final AccessPlanner planner = new AccessPlanner();

  /// Present in the engine of a session.
  private Optional<Statistics> statistics = Optional.empty();

  /// An in-memory H2 instance and its connections.
  ///
  /// @param user the unprivileged user who runs all statements, and so cannot read files, open
  ///   connections or run Java code
  private record H2(
      JdbcConnection admin,
      Database database,
      User user,
      SessionLocal session,
      JdbcConnection jdbc) {
    static H2 start() throws SQLException {
      H2Internals.check();
      var owner = new Properties();
      owner.setProperty("user", "sa");
      owner.setProperty("password", "");
      // Connect directly: loading H2's driver class would register it for the application's
      // jdbc:h2: URLs.
      var admin = new JdbcConnection("jdbc:h2:mem:" + SETTINGS, owner, null, null, false);
      Database database = ((SessionLocal) admin.getSession()).getDatabase();
      try (Statement statement = admin.createStatement()) {
        statement.execute("CREATE USER PLAIN PASSWORD ''");
      }
      database.setMode(H2Internals.mode());
      SystemTables.install(database);
      FunctionAliases.create((SessionLocal) admin.getSession());
      User user = database.getUser("PLAIN");
      var session = new SessionLocal(database, user, SESSION_ID);
      database.setCompareMode(new CancellableCollation(session));
      session.setSchemaSearchPath(new String[] {database.getMainSchema().getName()});
      var jdbc = new JdbcConnection(session, "PLAIN", "jdbc:meridian");
      try (Statement statement = jdbc.createStatement()) {
        statement.execute("SET NON_KEYWORDS " + NO_KEYWORDS);
      }
      return new H2(admin, database, user, session, jdbc);
    }
  }

  public Engine() throws SQLException {
    h2.database().setEventListener(corrections);
    install(Catalog.EMPTY);
  }

  /// Creates an engine without definitions, in the time zone of this one.
  public Engine emptyCopy() throws SQLException {
    var copy = new Engine();
    copy.session().setTimeZone(session().currentTimeZone());
    return copy;
  }

  /// Switches to PostgreSQL's behavior in the cases where JDBC applications may rely on H2's: NULL
  /// sorts last, a JSON column accepts only valid JSON, and casts to text use PostgreSQL's formats.
  /// All such engines share one memory budget for joins. Call it before the first statement.
  ///
  /// @param textCast a class with a static method `text` that replaces [TextFunctions#text]
  public void usePostgresDefaults(Class<?> textCast) throws SQLException {
    postgresTextCast = Optional.of(textCast);
    letterCase = SearchPath.LetterCase.REQUIRED;
    applyPostgresDefaults(textCast);
    if (!catalog.all(ViewDefinition.class).isEmpty()) {
      install(catalog); // views were planned with the earlier defaults
    }
  }

  private void applyPostgresDefaults(Class<?> textCast) {
    environment =
        new H2Environment(session(), Profile.GATEWAY, environment.session(), this::searchPath);
    database().setDefaultNullOrdering(DefaultNullOrdering.HIGH);
    withMeta(() -> FunctionAliases.replaceTextCast(session(), textCast));
  }

  public H2Environment environment() {
    return environment;
  }

  /// Sets what functions such as `current_user` return. Plans hold these values as constants.
  public void setSessionFacts(SessionFacts facts) {
    if (!environment.session().equals(Optional.of(facts))) {
      environment =
          new H2Environment(session(), environment.profile(), Optional.of(facts), this::searchPath);
      invalidatePlans();
    }
  }

  public SearchPath searchPath() {
    return new SearchPath(catalog, searchedSchemas, letterCase, isOwnDatabase);
  }

  public void setOwnDatabase(Predicate<String> isOwn) {
    isOwnDatabase = isOwn;
  }

  /// Sets the schemas for unqualified names. Without any, the default schema applies.
  public void setSearchPath(List<String> schemas) {
    List<String> next = schemas.isEmpty() ? SearchPath.DEFAULT : List.copyOf(schemas);
    if (!next.equals(searchedSchemas)) {
      searchedSchemas = next;
      invalidatePlans();
    }
  }

  DeclaredTypes declaredTypes() {
    return declaredTypes;
  }

  EngineOperators operators() {
    return operators;
  }

  void setWrites(WriteStrategy strategy) {
    writes = strategy;
  }

  boolean hasPostgresDefaults() {
    return postgresTextCast.isPresent();
  }

  /// Starts a new H2 instance with an empty catalog, after H2 has closed its database.
  public void restart() throws SQLException {
    TimeZoneProvider zone = session().currentTimeZone();
    h2 = H2.start();
    environment =
        new H2Environment(
            session(), environment.profile(), environment.session(), this::searchPath);
    postgresTextCast.ifPresent(this::applyPostgresDefaults);
    session().setTimeZone(zone);
    h2.database().setEventListener(corrections);
    schema = Optional.empty();
    install(databaseId().emptyCatalog());
  }

  /// Returns H2's connection, which must not be used directly to run statements or end
  /// transactions.
  public JdbcConnection jdbc() {
    return h2.jdbc();
  }

  // --- definitions ---

  /// Returns the installed catalog.
  public Catalog catalog() {
    return installing.orElse(catalog);
  }

  /// The SQL database to which the installed catalog belongs.
  public DatabaseId databaseId() {
    return catalog.database();
  }

  /// Replaces H2's schema with the given catalog.
  public void install(Catalog definitions) throws SQLException {
    setRun(Optional.empty());
    var lastValues = new LastSequenceValues(this);
    sequences.clear();
    declaredTypes.clear();
    if (definitions.isOfOtherEpoch(catalog)) {
      sequences.discardReserved();
    }
    invalid = load(emptySchema(), definitions, definitions);
    lastValues.restore();
  }

  /// Installs a catalog that was read from the store. If it only adds definitions to the same
  /// version, H2 keeps the others, to which those cannot be connected.
  public void installRead(Catalog read) throws SQLException {
    if (read.version() != catalog.version()
        || catalog.extent().isWhole()
        || !read.definitions().entrySet().containsAll(catalog.definitions().entrySet())) {
      install(read);
      return;
    }
    if (read.definitions().size() > catalog.definitions().size()) {
      setRun(Optional.empty());
      invalidatePlans(); // even if H2 does not know the kind of a new definition
    }
    List<Long> held = catalog.all(Definition.Named.class).stream().map(Definition::number).toList();
    invalid.putAll(load(schema.orElseThrow(), read.without(held), read));
  }

  /// Adds a part of a catalog to H2's schema, and returns the errors of its invalid expressions.
  private SortedMap<String, String> load(KvSchema target, Catalog part, Catalog definitions)
      throws SQLException {
    SortedMap<String, String> errors;
    var order = (CancellableCollation) h2.database().getCompareMode();
    order.setEnabled(false); // ignore cancellation: a cancelled statement must restore its catalog
    installing = Optional.of(definitions);
    try {
      errors = new CatalogInstaller(this, target, part).install();
    } finally {
      order.setEnabled(true);
      installing = Optional.empty();
    }
    catalog = definitions;
    numberLast = definitions.numberLast();
    return errors;
  }

  private KvSchema emptySchema() {
    withMeta(
        () -> {
          schema.ifPresent(old -> h2.database().removeDatabaseObject(h2.session(), old));
          var fresh = new KvSchema(this, h2.database().allocateObjectId(), SCHEMA, h2.user());
          h2.database().addDatabaseObject(h2.session(), fresh);
          h2.session().setCurrentSchema(fresh);
          schema = Optional.of(fresh);
        });
    return schema.orElseThrow();
  }

  /// Completes a schema change that H2 has executed, and returns the resulting catalog.
  public Catalog changed() throws SQLException {
    try {
      views.ifPresent(ViewRenameUpdater::recreateViews);
      if (dropsWithViews) {
        do {
          dropOrphanedViews();
        } while (definition.orElseThrow().dropMaterializedOrphan());
      }
      var dropped = new KeyConstraintDropHandler(this, schema.orElseThrow());
      if (keepsForeignKeys) {
        dropped.refuseLostForeignKeys();
      }
      dropped.dropIndexes();
      for (KvTable table : dropped.tablesToCopy()) {
        isAltering = true;
        dropped.copy(table);
      }
      if (isAltering) {
        definition.orElseThrow().copyIndexes();
        definition.orElseThrow().checkExistingRows(schema.orElseThrow());
      }
      List<Definition.Named> now =
          new CatalogExtractor(this, schema.orElseThrow(), catalog, sequences).describe();
      for (Definition.Unknown later : catalog.all(Definition.Unknown.class)) {
        if (now.stream().anyMatch(one -> one.name().equalsIgnoreCase(later.name()))) {
          throw new SQLException(
              later.name() + " already exists, created by a later release", "42S01");
        }
      }
      Catalog extracted = catalog.withRelations(now, numberLast);
      Catalog complete = definition.orElseThrow().completed(extracted);
      incomplete =
          Optional.of(extracted).filter(held -> !DefinitionRun.areSameToH2(held, complete));
      Catalog next = catalog.nextVersion(complete);
      if (!next.definitions().equals(catalog.definitions())) {
        deferred.refuseChange(next);
        requireLoadable(next);
      }
      return next;
    } catch (DbException unsupported) {
      throw DbException.toSQLException(unsupported);
    } catch (SqlError invalid) {
      throw invalid.in("");
    }
  }

  /// Checks that a new engine can load the catalog. H2 accepts changes after which it cannot
  /// compile its own stored expressions, such as renaming a table that a constraint reads. Only a
  /// new connection would notice.
  private void requireLoadable(Catalog next) throws SQLException {
    try (Engine trial = emptyCopy()) {
      trial.install(next.affectedSince(catalog));
      trial.invalid.keySet().removeAll(invalid.keySet());
      if (!trial.invalid.isEmpty()) {
        throw new SQLException(
            "after this change, "
                + trial.invalid.firstEntry().getValue()
                + ": drop or rewrite it first",
            InvalidExpression.STATE);
      }
    }
  }

  /// Drops the views that a DROP ... CASCADE has left invalid. H2 overlooks a view that reads the
  /// dropped object in a subquery or a WITH query.
  private void dropOrphanedViews() throws SQLException {
    for (Table table : schema.orElseThrow().getAllTablesAndViews(h2.session())) {
      if (table instanceof TableView view && isOrphaned(view)) {
        execute("DROP VIEW " + StringUtils.quoteIdentifier(view.getName()) + " CASCADE");
        dropOrphanedViews();
        return;
      }
    }
  }

  private boolean isOrphaned(TableView view) {
    try {
      if (!view.isInvalid()) {
        h2.session().prepare(view.getQuerySQL());
      }
      return false;
    } catch (DbException unreadable) {
      return unreadable.getSQLException().getSQLState().startsWith("42S0"); // no such table
    }
  }

  /// Adopts the catalog that [#changed] returned, once it has been written to the store.
  public void adopt(Catalog written) throws SQLException {
    if (incomplete.isEmpty()) {
      accept(written);
      invalidatePlans();
      return;
    }
    written.all(Definition.Sequence.class).stream()
        .filter(one -> !incomplete.get().definitions().containsKey(one.number()))
        .forEach(sequences::markUncommitted);
    install(written);
  }

  /// Replaces the catalog by one that H2 already holds, apart from its stamps.
  public void accept(Catalog written) {
    catalog = written;
    numberLast = written.numberLast();
    // A view's cached plan would keep reading a table that ALTER TABLE has replaced.
    h2.session().clearViewIndexCache();
    for (Table table : schema.orElseThrow().getAllTablesAndViews(h2.session())) {
      if (table instanceof KvTable kv) {
        kv.setStamp(((TableDefinition) written.get(kv.layout().number())).stamp());
      }
    }
  }

  // --- runs ---

  /// Begins one run of a statement, which lasts until [#end].
  ///
  /// @param writer the same transaction as `tx`, if writes are allowed
  /// @param number the number of this run of the statement, starting at 1
  public SpeculativeRun begin(
      ClassifiedStatement plan,
      ReadTransaction tx,
      Optional<Transaction> writer,
      int number,
      StatementStats cost,
      SearchBounds bounds) {
    isAltering = plan.alters();
    isConverting = plan.converts();
    dropsWithViews = plan.dropsWithViews();
    keepsForeignKeys = plan.keepsForeignKeys();
    hasReadCatalog = false;
    routines.discardNotices();
    var begun =
        new SpeculativeRun(
            tx,
            writer,
            number,
            isBulkLoad,
            cost,
            rowLocks.map(RowLocks::beginRun).orElseGet(RunFootprint::new),
            bounds);
    setRun(Optional.of(begun));
    copy.ifPresent(progress -> beforeImages.share(Optional.of(progress.beginRun())));
    executionId = h2.database().getNextModificationDataId();
    views =
        plan.renames()
            ? Optional.of(new ViewRenameUpdater(h2.session(), schema.orElseThrow(), catalog))
            : Optional.empty();
    return begun;
  }

  /// Sets whether statements check that their new keys are unused by reading the whole range that
  /// spans them. That is much cheaper if the range is empty, but conflicts with every concurrent
  /// write to it.
  public void setBulkLoad(boolean on) {
    isBulkLoad = on;
  }

  /// Sets the COPY to which the next statements belong, if any.
  public void setCopy(Optional<CopyProgress> progress) {
    copy = progress;
    beforeImages.share(Optional.empty());
  }

  /// Returns the COPY, unless a function or a trigger is running.
  Optional<CopyProgress> copy() {
    return routines.isNested() ? Optional.empty() : copy;
  }

  /// Begins a query whose rows are fetched on demand from a snapshot, until [#end].
  public void stream(Snapshot then) {
    setRun(Optional.of(new SnapshotRun(then)));
    executionId = h2.database().getNextModificationDataId();
    h2.session().setLazyQueryExecution(true);
  }

  /// Prepares the tables for one execution of a statement; a batch has several in one run.
  ///
  /// @param parameters the values, numbered as in the user's statement
  public void willExecute(ClassifiedStatement plan, IntFunction<Value> parameters)
      throws SQLException {
    // H2 reuses the result of a subquery or a view until `executionId` changes.
    executionId = h2.database().getNextModificationDataId();
    rowsAdded = 0;
    writes = plan.writes();
    writes.begin(parameters);
    triggers.begin(plan);
    operators.willExecute(plan.operators(), parameters);
    beforeImages.begin(plan.translation().readsAfterWriting());
    order.end();
    if (plan.translation().changesRows() && routines.exist()) {
      order.begin(plan.translation());
    }
    hasReadCatalog |= plan.readsCatalog();
    if (plan.kind() == ClassifiedStatement.Kind.DEFINITION) {
      try {
        var keys = new KeyConstraintDropHandler(this, schema.orElseThrow());
        if (definition.isEmpty()) {
          BoundDefinition bound = plan.translation().definition().orElseThrow();
          warnings.addAll(bound.statement().warnings());
          definition = Optional.of(new DefinitionRun(this, bound));
          definition.get().prepare(keys);
        }
        keys.prepare(plan.h2Sql());
        SerialDefaultChange.prepare(this, sequences, plan);
      } catch (DbException failed) {
        throw DbException.toSQLException(failed);
      } catch (SqlError invalid) {
        throw invalid.in(plan.sql());
      }
    } else if (plan.kind() == ClassifiedStatement.Kind.SETTING) {
      for (SchemaAction action : plan.translation().actions()) {
        if (action instanceof SchemaAction.SetSearchPath(List<String> schemas)) {
          setSearchPath(schemas);
        }
      }
    }
  }

  public void warn(String message) {
    warnings.add(message);
  }

  /// Returns the warnings of the statements since the last call.
  public List<String> takeWarnings() {
    List<String> taken = List.copyOf(warnings);
    warnings.clear();
    return taken;
  }

  boolean isDefining() {
    return definition.isPresent();
  }

  /// Throws if [PlanCorrector] failed on the plan of this execution. Any table access throws that
  /// error too; this check covers statements that access no table. Then fires AFTER triggers.
  public void didExecute() throws SQLException {
    try {
      corrections.check();
    } catch (RuntimeException failed) {
      throw DbException.toSQLException(failed);
    }
    order.end();
    copy().ifPresent(CopyProgress::endRow);
    if (copy().isEmpty()) {
      routines.fireQueued();
    }
  }

  /// How many rows this execution has inserted. H2 does not count those of CREATE TABLE AS.
  public long rowsAdded() {
    return rowsAdded;
  }

  void countRow() {
    rowsAdded++;
  }

  /// Whether this run has relied on definitions that no per-table version check covers, such as the
  /// information schema.
  public boolean hasReadCatalog() {
    return hasReadCatalog;
  }

  /// Cancels H2's current or next computation. May be called from any thread.
  public void cancel() {
    h2.session().cancel();
    corrections.loops().breakAll();
  }

  /// Withdraws a cancellation that came too late.
  public void clearCancellation() {
    h2.session().setQueryTimeout(h2.session().getQueryTimeout());
    corrections.loops().restore();
  }

  /// Ends the current run and resets its state.
  public void end() {
    h2.session().setLazyQueryExecution(false);
    setRun(Optional.empty());
    isAltering = false;
    isConverting = false;
    dropsWithViews = false;
    keepsForeignKeys = false;
    views = Optional.empty();
  }

  /// Parses and classifies a statement, and rejects it if it is unsupported.
  ///
  /// @param parameters the values, numbered as in the user's statement; NULL where unknown
  public ClassifiedStatement plan(StatementText text, IntFunction<Value> parameters)
      throws SQLException {
    return StatementClassifier.inspect(this, text, parameters);
  }

  /// Returns whether a plan was made with H2's current schema.
  public boolean isCurrent(ClassifiedStatement plan) {
    return plan.control().isPresent()
        || plan.definitions() == h2.database().getModificationMetaId();
  }

  public Sequences sequences() {
    return sequences;
  }

  /// The names of the sequences whose `currval` or uncommitted counter only this engine has.
  public List<String> sequencesInUse() {
    Set<Long> drawn = new LastSequenceValues(this).sequences();
    return catalog.all(Definition.Sequence.class).stream()
        .filter(
            one -> drawn.contains(one.number()) || sequences.uncommittedCount(one).orElse(0L) > 0)
        .map(Definition.Sequence::name)
        .toList();
  }

  /// Returns the locks of the session to which this engine belongs.
  public AdvisoryLocks advisoryLocks() {
    return advisoryLocks.orElseThrow();
  }

  public void setAdvisoryLocks(AdvisoryLocks locks) {
    advisoryLocks = Optional.of(locks);
  }

  public DeferredConstraints deferred() {
    return deferred;
  }

  public TransactionTime time() {
    return time;
  }

  public SessionPlacement placement() {
    return placement;
  }

  public DdlBatching steps() {
    return steps;
  }

  public DdlScanLimiter existingRows() {
    return existingRows;
  }

  // --- functions and triggers ---

  public Routines routines() {
    return routines;
  }

  TriggerQueue triggers() {
    return triggers;
  }

  /// Sets the current execution aside, so that a function can run a statement within it.
  ///
  /// @param seesWrites whether that statement sees what the current one has written
  /// @return the action that continues the execution
  Runnable suspend(boolean seesWrites) {
    long outerId = executionId;
    long outerRows = rowsAdded;
    WriteStrategy outerWrites = writes;
    BeforeImages outerImages = beforeImages;
    RowOrder outerOrder = order;
    TriggerQueue outerTriggers = triggers;
    H2Environment outerEnvironment = environment;
    Runnable resumeOperators = operators.suspend();
    beforeImages = outerImages.nested(seesWrites);
    order = new RowOrder(beforeImages, Optional.of(outerOrder), seesWrites);
    triggers = new TriggerQueue();
    return () -> {
      resumeOperators.run();
      executionId = outerId;
      rowsAdded = outerRows;
      writes = outerWrites;
      beforeImages = outerImages;
      order = outerOrder;
      triggers = outerTriggers;
      environment = outerEnvironment;
    };
  }

  /// Replaces the environment until a [#suspend]ed execution continues.
  void useEnvironment(H2Environment nested) {
    environment = nested;
  }

  void noteCatalogRead() {
    hasReadCatalog = true;
  }

  // --- support for tables ---

  /// Returns the table with a name, if any.
  public Optional<KvTable> table(String name) {
    return schema.orElseThrow().findTableOrView(h2.session(), name) instanceof KvTable table
        ? Optional.of(table)
        : Optional.empty();
  }

  Optional<StatementRun> run() {
    return run;
  }

  /// Registers a cleanup action for the end of this run.
  void afterRun(Runnable release) {
    afterRun.add(release);
  }

  private void setRun(Optional<StatementRun> next) {
    afterRun.forEach(Runnable::run);
    afterRun.clear();
    operators.end();
    run = next;
    definition = Optional.empty();
    writes = WriteStrategy.DIRECT;
    beforeImages.begin(false);
    order.end();
    triggers = new TriggerQueue();
  }

  JoinMemoryBudget joinMemory() {
    return hasPostgresDefaults() ? JoinMemoryBudget.SHARED : new JoinMemoryBudget();
  }

  /// Returns the locks of the running statement, if it takes any.
  Optional<RowLocks> rowLocks() {
    return rowLocks;
  }

  void setRowLocks(Optional<RowLocks> locks) {
    rowLocks = locks;
  }

  PlanCorrector corrections() {
    return corrections;
  }

  BeforeImages beforeImages() {
    return beforeImages;
  }

  RowOrder order() {
    return order;
  }

  WriteStrategy writes() {
    return writes;
  }

  long executionId() {
    return executionId;
  }

  boolean isAltering() {
    return isAltering;
  }

  boolean isConverting() {
    return isConverting;
  }

  public Database database() {
    return h2.database();
  }

  public SessionLocal session() {
    return h2.session();
  }

  public void setTimeZone(TimeZoneProvider zone) {
    session().setTimeZone(zone);
    invalidatePlans(); // plans hold constants computed in the old zone
  }

  public void invalidatePlans() {
    database().getNextModificationMetaId();
  }

  /// The name of the session's time zone.
  public String timeZone() {
    return session().currentTimeZone().getId();
  }

  void execute(String sql) throws SQLException {
    try (Statement statement = h2.jdbc().createStatement()) {
      statement.execute(Dialect.ofStored(sql));
    }
  }

  /// Runs an action under H2's session and metadata locks, as H2's own DDL statements do.
  void withMeta(Runnable action) {
    h2.session().lock();
    try {
      h2.database().lockMeta(h2.session());
      action.run();
      h2.session().commit(true);
    } finally {
      h2.session().unlock();
    }
  }

  /// Allocates an unused definition number.
  long nextNumber() {
    numberLast++;
    return numberLast;
  }

  /// Generates a row number. Numbers increase within a process, and are unlikely to collide between
  /// processes.
  long nextRowNumber() {
    long drawn =
        System.currentTimeMillis() << ROW_NUMBER_RANDOM_BITS
            | ThreadLocalRandom.current().nextInt(1 << ROW_NUMBER_RANDOM_BITS);
    return ROW_NUMBER.updateAndGet(last -> Math.max(last + 1, drawn));
  }

  AccessPlanner planner() {
    return planner;
  }

  public Optional<Statistics> statistics() {
    return statistics;
  }

  public void setStatistics(Statistics source) {
    statistics = Optional.of(source);
  }

  /// Discards the plans that rest on outdated statistics.
  public void adoptStatistics() {
    if (statistics.orElseThrow().takeChange()) {
      invalidatePlans();
      session().clearViewIndexCache();
    }
  }

  @Override
  public void close() throws SQLException {
    h2.session().close();
    h2.admin().close();
  }

  public void setUncheckedTables(Set<Long> numbers) {
    uncheckedTables = numbers;
  }

  boolean checksForeignKeys(long table) {
    return !uncheckedTables.contains(table);
  }
}
