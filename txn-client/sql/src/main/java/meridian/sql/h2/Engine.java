package meridian.sql.h2;

import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import meridian.client.ReadTransaction;
import meridian.client.Snapshot;
import meridian.client.Transaction;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.dialect.Dialect;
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

/// An H2 database in memory that holds definitions and no rows; each connection has one of its own.
/// So nobody waits for another's locks, and what a transaction defines is seen by nobody else.
public final class Engine implements AutoCloseable {
  /// Texts of views and checks that are stored name it: never change it.
  public static final String SCHEMA = "main";

  private static final String SETTINGS =
      ";MODE=PostgreSQL;DATABASE_TO_UPPER=FALSE;CASE_INSENSITIVE_IDENTIFIERS=TRUE"
          + ";DB_CLOSE_ON_EXIT=FALSE;BUILTIN_ALIAS_OVERRIDE=TRUE;JAVA_OBJECT_SERIALIZER='"
          + NoJavaObjects.class.getName()
          + "'";

  /// Words that people call their columns.
  private static final String NO_KEYWORDS =
      "KEY, VALUE, YEAR, MONTH, DAY, HOUR, MINUTE, SECOND, USER";

  private static final int SESSION_ID = 1_000;
  private static final int ROW_NUMBER_CHANCE_BITS = 21;

  /// The last number given to a row without a primary key, by anybody in this process.
  private static final AtomicLong ROW_NUMBER = new AtomicLong();

  private volatile H2 h2 = H2.start();

  private Optional<KvSchema> schema = Optional.empty();
  private final Sequences sequences = new Sequences();

  private final Corrections corrections = new Corrections(this);
  private final TransactionTime time = new TransactionTime(this);
  private final Steps steps = new Steps();
  private final ExistingRows existingRows = new ExistingRows();
  private Catalog catalog = Catalog.EMPTY;
  private long numberLast;

  /// The problems of stored expressions that cannot be compiled, by their texts.
  private SortedMap<String, String> invalid = new TreeMap<>();

  private Optional<Run> run = Optional.empty();
  private long executionId;
  private long rowsAdded;
  private final List<Runnable> afterRun = new ArrayList<>();
  private Writes writes = Writes.DIRECT;
  private final BeforeImages beforeImages = new BeforeImages();
  private boolean isAltering;
  private boolean isConverting;
  private boolean dropsWithViews;
  private boolean keepsForeignKeys;
  private boolean isBulkLoad;
  private Optional<Class<?>> postgresTextCast = Optional.empty();
  private boolean hasReadCatalog;

  /// While something is renamed.
  private Optional<FollowingViews> views = Optional.empty();

  /// How many rows the planner expects of each table of a join together with those before it.
  private final List<Double> expected = new ArrayList<>();

  /// A database in memory.
  ///
  /// @param user who runs everything: only an administrator may read files, open connections or run
  ///   Java, and this is none
  private record H2(
      JdbcConnection admin,
      Database database,
      User user,
      SessionLocal session,
      JdbcConnection jdbc) {
    static H2 start() throws SQLException {
      H2Release.check();
      var owner = new Properties();
      owner.setProperty("user", "sa");
      owner.setProperty("password", "");
      // H2's driver class would register itself for the application's jdbc:h2: URLs.
      var admin = new JdbcConnection("jdbc:h2:mem:" + SETTINGS, owner, null, null, false);
      Database database = ((SessionLocal) admin.getSession()).getDatabase();
      try (Statement statement = admin.createStatement()) {
        statement.execute("CREATE USER PLAIN PASSWORD ''");
      }
      database.setMode(H2Release.mode());
      SystemTables.install(database);
      FunctionAliases.create((SessionLocal) admin.getSession());
      User user = database.getUser("PLAIN");
      var session = new SessionLocal(database, user, SESSION_ID);
      database.setCompareMode(new CancellableOrder(session));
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

  /// Follows PostgreSQL where JDBC applications may rely on H2's behavior: NULL sorts last, a JSON
  /// column takes only valid JSON, and casts give PostgreSQL's texts. All such engines share one
  /// memory budget for joins. Call it before the first statement.
  ///
  /// @param textCast has a static method `text` that replaces [TextFunctions#text]
  public void usePostgresDefaults(Class<?> textCast) throws SQLException {
    postgresTextCast = Optional.of(textCast);
    applyPostgresDefaults(textCast);
    if (!catalog.all(ViewDefinition.class).isEmpty()) {
      install(catalog); // views were planned with the earlier defaults
    }
  }

  private void applyPostgresDefaults(Class<?> textCast) {
    database().setDefaultNullOrdering(DefaultNullOrdering.HIGH);
    withMeta(() -> FunctionAliases.replaceTextCast(session(), textCast));
  }

  boolean hasPostgresDefaults() {
    return postgresTextCast.isPresent();
  }

  /// Begins anew, without definitions, after H2 has closed its database.
  public void restart() throws SQLException {
    TimeZoneProvider zone = session().currentTimeZone();
    h2 = H2.start();
    postgresTextCast.ifPresent(this::applyPostgresDefaults);
    session().setTimeZone(zone);
    h2.database().setEventListener(corrections);
    schema = Optional.empty();
    install(Catalog.EMPTY);
  }

  /// H2's own connection: for everything but what runs a statement or ends a transaction.
  public JdbcConnection jdbc() {
    return h2.jdbc();
  }

  // --- definitions ---

  /// The definitions that it has.
  public Catalog catalog() {
    return catalog;
  }

  /// Has these definitions and no others.
  public void install(Catalog definitions) throws SQLException {
    setRun(Optional.empty());
    sequences.clear();
    KvSchema fresh = emptySchema();
    var order = (CancellableOrder) h2.database().getCompareMode();
    order.setEnabled(false); // a cancelled statement restores its definitions through here
    try {
      invalid = new Installer(this, fresh, definitions, sequences).install();
    } finally {
      order.setEnabled(true);
    }
    catalog = definitions;
    numberLast = definitions.numberLast();
  }

  private KvSchema emptySchema() {
    h2.session().lock();
    try {
      h2.database().lockMeta(h2.session());
      schema.ifPresent(old -> h2.database().removeDatabaseObject(h2.session(), old));
      var fresh = new KvSchema(this, h2.database().allocateObjectId(), SCHEMA, h2.user());
      h2.database().addDatabaseObject(h2.session(), fresh);
      h2.session().setCurrentSchema(fresh);
      h2.session().commit(true);
      schema = Optional.of(fresh);
      return fresh;
    } finally {
      h2.session().unlock();
    }
  }

  /// What statements have made of the definitions that it was given.
  public Catalog changed() throws SQLException {
    try {
      views.ifPresent(FollowingViews::makeAgain);
      if (dropsWithViews) {
        dropOrphanedViews();
      }
      var dropped = new DroppedKeys(this, schema.orElseThrow());
      if (keepsForeignKeys) {
        dropped.refuseLostForeignKeys();
      }
      dropped.dropIndexes();
      for (KvTable table : dropped.tablesToCopy()) {
        isAltering = true;
        dropped.copy(table);
      }
      if (isAltering) {
        new EarlierRows(h2.session(), schema.orElseThrow(), catalog).check();
      }
      List<Definition.Named> now =
          new Describer(this, schema.orElseThrow(), catalog, sequences).describe();
      for (Definition.Unknown later : catalog.all(Definition.Unknown.class)) {
        if (now.stream().anyMatch(one -> one.name().equalsIgnoreCase(later.name()))) {
          throw new SQLException(
              later.name() + " already exists, created by a later release", "42S01");
        }
      }
      Catalog next = catalog.followedBy(now, numberLast);
      if (!next.definitions().equals(catalog.definitions())) {
        requireLoadable(next);
      }
      return next;
    } catch (DbException unsupported) {
      throw DbException.toSQLException(unsupported);
    }
  }

  /// H2 accepts changes after which it cannot compile its own texts, such as renaming a table that
  /// a constraint reads. Only a new connection would notice.
  private void requireLoadable(Catalog next) throws SQLException {
    try (Engine trial = emptyCopy()) {
      trial.install(next);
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

  /// H2's CASCADE overlooks a view that reads the dropped object in a subquery or a WITH query.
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

  /// Takes what `changed` said for the definitions that it was given, now that they are written.
  public void accept(Catalog written) {
    catalog = written;
    numberLast = written.numberLast();
    // The cached plan of a view would go on reading a table that ALTER TABLE has replaced.
    h2.session().clearViewIndexCache();
    for (Table table : schema.orElseThrow().getAllTablesAndViews(h2.session())) {
      if (table instanceof KvTable kv) {
        kv.setStamp(((TableDefinition) written.get(kv.layout().number())).stamp());
      }
    }
  }

  // --- runs ---

  /// Begins to run a statement, until `end`.
  ///
  /// @param writer the same transaction, where it may write
  /// @param number how often it has run, with this
  public GuessingRun begin(
      Plan plan, ReadTransaction tx, Optional<Transaction> writer, int number, Cost cost) {
    isAltering = plan.alters();
    isConverting = plan.converts();
    dropsWithViews = plan.dropsWithViews();
    keepsForeignKeys = plan.keepsForeignKeys();
    hasReadCatalog = false;
    var begun = new GuessingRun(tx, writer, number, isBulkLoad, cost);
    setRun(Optional.of(begun));
    executionId = h2.database().getNextModificationDataId();
    views =
        plan.renames()
            ? Optional.of(new FollowingViews(h2.session(), schema.orElseThrow(), catalog))
            : Optional.empty();
    return begun;
  }

  /// Whether statements read the whole range of their new keys to learn that these are free. That
  /// is much cheaper where it is empty, and in conflict with all who write there meanwhile.
  public void setBulkLoad(boolean on) {
    isBulkLoad = on;
  }

  /// Begins to run a query whose rows are read as they are asked for, until `end`.
  public void stream(Snapshot then) {
    setRun(Optional.of(new SnapshotRun(then)));
    executionId = h2.database().getNextModificationDataId();
    h2.session().setLazyQueryExecution(true);
  }

  /// Prepares the tables for one execution of a statement; a batch has several in one run.
  ///
  /// @param parameters its values, by the user's numbers
  public void willExecute(Plan plan, IntFunction<Value> parameters) throws SQLException {
    // H2 reuses the result of a subquery or a view until this changes.
    executionId = h2.database().getNextModificationDataId();
    rowsAdded = 0;
    writes = plan.writes();
    writes.begin(parameters);
    beforeImages.begin(plan.spoken().readsAfterWriting());
    hasReadCatalog |= plan.readsCatalog();
    if (plan.kind() == Plan.Kind.DEFINITION) {
      try {
        new DroppedKeys(this, schema.orElseThrow()).prepare(plan);
        ReplacedDefaults.prepare(this, sequences, plan);
      } catch (DbException failed) {
        throw DbException.toSQLException(failed);
      }
    }
  }

  /// Fails if the plan of this execution could not be corrected. A table reports that before it is
  /// read or written, but a statement need not use one.
  public void didExecute() throws SQLException {
    try {
      corrections.check();
    } catch (RuntimeException failed) {
      throw DbException.toSQLException(failed);
    }
  }

  /// How many rows this execution has inserted. H2 does not count those of CREATE TABLE AS.
  public long rowsAdded() {
    return rowsAdded;
  }

  void countRow() {
    rowsAdded++;
  }

  /// Whether this run has relied on definitions that no stamp of a table covers.
  public boolean hasReadCatalog() {
    return hasReadCatalog;
  }

  /// Ends what H2 is computing, or will compute next. For any thread.
  public void cancel() {
    h2.session().cancel();
  }

  /// Withdraws a cancellation that came too late.
  public void clearCancellation() {
    h2.session().setQueryTimeout(h2.session().getQueryTimeout());
  }

  /// Nothing runs any more.
  public void end() {
    h2.session().setLazyQueryExecution(false);
    setRun(Optional.empty());
    isAltering = false;
    isConverting = false;
    dropsWithViews = false;
    keepsForeignKeys = false;
    views = Optional.empty();
  }

  /// Finds out what a statement is, and refuses what has no place here.
  ///
  /// @param parameters the values that are known, by the user's numbers; otherwise NULL
  public Plan plan(String sql, IntFunction<Value> parameters) throws SQLException {
    return Inspector.inspect(this, sql, parameters);
  }

  /// Whether a plan was made with the definitions that there are now.
  public boolean isCurrent(Plan plan) {
    return plan.definitions() == h2.database().getModificationMetaId();
  }

  public Sequences sequences() {
    return sequences;
  }

  public TransactionTime time() {
    return time;
  }

  public Steps steps() {
    return steps;
  }

  public ExistingRows existingRows() {
    return existingRows;
  }

  // --- for its tables ---

  /// One of its tables.
  Optional<KvTable> table(String name) {
    return schema.orElseThrow().findTableOrView(h2.session(), name) instanceof KvTable table
        ? Optional.of(table)
        : Optional.empty();
  }

  /// A column of a view; its type is empty if the view is invalid.
  Dialect.Column columnOfView(String view, String column) {
    return Optional.ofNullable(schema.orElseThrow().findTableOrView(h2.session(), view))
        .map(table -> table.findColumn(column))
        .map(ViewColumns::describe)
        .orElse(new Dialect.Column(column, ""));
  }

  Optional<Run> run() {
    return run;
  }

  /// Has something released when this run is over.
  void afterRun(Runnable release) {
    afterRun.add(release);
  }

  private void setRun(Optional<Run> next) {
    afterRun.forEach(Runnable::run);
    afterRun.clear();
    run = next;
    writes = Writes.DIRECT;
    beforeImages.begin(false);
  }

  JoinMemory joinMemory() {
    return hasPostgresDefaults() ? JoinMemory.SHARED : new JoinMemory();
  }

  Corrections corrections() {
    return corrections;
  }

  BeforeImages beforeImages() {
    return beforeImages;
  }

  Writes writes() {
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

  Database database() {
    return h2.database();
  }

  SessionLocal session() {
    return h2.session();
  }

  public void setTimeZone(TimeZoneProvider zone) {
    session().setTimeZone(zone);
    invalidatePlans(); // they hold constants of the old zone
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

  /// Does something with H2's objects as H2's own statements do.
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

  /// A number that no definition has had.
  long nextNumber() {
    numberLast++;
    return numberLast;
  }

  /// A number for a row: later ones are larger, and two processes hardly ever draw the same.
  long nextRowNumber() {
    long drawn =
        System.currentTimeMillis() << ROW_NUMBER_CHANCE_BITS
            | ThreadLocalRandom.current().nextInt(1 << ROW_NUMBER_CHANCE_BITS);
    return ROW_NUMBER.updateAndGet(last -> Math.max(last + 1, drawn));
  }

  /// The planner expects so many rows of a table of a join. It asks for one after the other.
  void expect(int filter, double rows) {
    while (expected.size() <= filter) {
      expected.add(1.0);
    }
    expected.set(filter, rows * (filter == 0 ? 1 : expected.get(filter - 1)));
  }

  /// How often a table of a join is looked up.
  double lookUps(int filter) {
    return Math.max(1, expected.get(filter - 1));
  }

  @Override
  public void close() throws SQLException {
    h2.session().close();
    h2.admin().close();
  }
}
