package meridian.shell.sql;

import java.math.BigInteger;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.client.ReadOptions;
import meridian.exit.ExitCode;
import meridian.shell.ShellError;
import meridian.sql.SqlSession;
import meridian.sql.catalog.Databases;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.syntax.Token;

/// Translates the plain-text output of `pg_dump`, and other scripts for PostgreSQL.
final class PostgresDump implements DumpDialect {
  private static final String NO_MEANING = "it has no meaning here";

  private static final Pattern SETTING =
      MaskedStatement.pattern(
          "SET (lock_timeout|idle_in_transaction_session_timeout|transaction_timeout"
              + "|client_encoding|standard_conforming_strings|check_function_bodies|xmloption"
              + "|client_min_messages|row_security|default_tablespace|default_table_access_method"
              + "|default_with_oids|default_toast_compression|escape_string_warning)"
              + "(?: ?= ?| TO )(\\S+)");

  /// Every dump begins with a call of `set_config` that clears the search path, or with
  /// `\restrict`.
  private static final Pattern SET_CONFIG =
      MaskedStatement.pattern("SELECT pg_catalog\\.set_config\\((<string>), (<string>), false\\)");

  private static final Pattern DEFAULT_SEARCH_PATH =
      MaskedStatement.pattern("SET search_path ?= ?public(?:, ?pg_catalog)?");

  private static final Pattern OF_DATABASE =
      MaskedStatement.pattern("(CREATE|ALTER|DROP) DATABASE (?:IF (?:NOT )?EXISTS )?(<name>).*");

  /// `pg_dump` uses the form with `dbname` for a name that needs quotes.
  private static final Pattern CONNECT =
      Pattern.compile("\\\\c(?:onnect)?\\s+(?:.*dbname='([^']*)'.*|\"([^\"]*)\".*|([^\\s;]+).*)");

  /// An ALTER TABLE with several actions, which may be skipped only if all of them are irrelevant.
  private static final Pattern SEVERAL_ACTIONS = MaskedStatement.pattern("ALTER TABLE .*,.*");

  private static final Pattern MEANINGLESS =
      MaskedStatement.pattern(
          "ALTER .* OWNER TO <name>|SET statement_timeout = 0"
              + "|COMMENT ON (?!TABLE |COLUMN |FUNCTION |TRIGGER |(?:MATERIALIZED )?VIEW ).*|(?:CREATE|DROP) SCHEMA (?:IF EXISTS )?public"
              + "|(?:CREATE|ALTER) STATISTICS .*"
              + "|CREATE EXTENSION IF NOT EXISTS plpgsql .*|(?:VACUUM|ANALYZE)\\b.*"
              + "|ALTER TABLE .* (?:CLUSTER ON|REPLICA IDENTITY|SET STATISTICS|SET STORAGE) .*");

  private static final Pattern RIGHTS =
      MaskedStatement.pattern(
          "(?:GRANT|REVOKE|ALTER DEFAULT PRIVILEGES|SET SESSION AUTHORIZATION) .*");

  private static final Pattern COLUMN_COMMENT =
      MaskedStatement.pattern("COMMENT ON COLUMN (<name>)\\.<name> IS .*");

  private static final Pattern SCHEMA = MaskedStatement.pattern("(?<![\\w.$])(public|\"\\d+\")\\.");

  private static final Pattern INDEX = MaskedStatement.pattern("CREATE (?:UNIQUE )?INDEX .*");
  private static final Pattern SEARCH_PATH = MaskedStatement.pattern("SET search_path\\b.*");
  private static final Pattern SETVAL =
      MaskedStatement.pattern(
          "SELECT (?:pg_catalog\\.)?setval\\((<string>), ?(-?\\d+)(?:, ?(true|false))?\\)");

  private static final Pattern NEXTVAL =
      MaskedStatement.pattern("\\bnextval\\((<string>)::regclass\\)");

  /// Matches the cast that stands for CURRENT_DATE in dumps of databases created before PostgreSQL
  /// 10.
  private static final Pattern TODAY = MaskedStatement.pattern("\\((<string>)::text\\)::date");

  private static final Pattern DEFINITION = MaskedStatement.pattern("(?:CREATE|ALTER) .*");
  private static final Pattern LITERAL =
      MaskedStatement.pattern("N?(<string>)|[+-]?[\\d.]+(?:e[+-]?\\d+)?|true|false");

  private static final Pattern NATIONAL = MaskedStatement.pattern("\\bN(<string>)");

  /// Rewrites from the syntax that PostgreSQL prints in definitions to Meridian's.
  private static final List<Map.Entry<Pattern, String>> SPELLINGS =
      List.of(
          spelling("^(ALTER TABLE (?:IF EXISTS )?)ONLY ", "$1"),
          spelling("^CREATE UNLOGGED ", "CREATE "),
          spelling(
              "^((?:CREATE|ALTER) TABLE .*\\)) WITH \\((?![^()]*(?:replicated|tablespace_))\\w+=[^()]*\\)$",
              "$1"),
          spelling(" NOT VALID$", ""),
          // PostgreSQL adds this cast to the list of an IN. Other casts to arrays affect the value.
          spelling("(?<=]\\))::(?:text|character varying|bpchar)\\[]", ""),
          spelling("::bpchar(?!\\[)", ""),
          // The driver would take JSONB's operators ?, ?| and ?& for parameters.
          spelling(" (\\?[|&]?) ", " ?$1 "),
          spelling(" !~~\\* ", " NOT ILIKE "),
          spelling(" !~~ ", " NOT LIKE "),
          spelling(" ~~\\* ", " ILIKE "),
          spelling(" ~~ ", " LIKE "));

  private final SqlSession session;

  /// Whether `pg_dump` wrote the script. If so, the users that the script names belong to another
  /// cluster.
  private boolean isOfPgDump;

  private boolean hasSearchPath;
  private ClientEncoding encoding = ClientEncoding.UTF8;

  PostgresDump(SqlSession session) {
    this.session = session;
  }

  private static Map.Entry<Pattern, String> spelling(String theirs, String ours) {
    return Map.entry(MaskedStatement.pattern(theirs), ours);
  }

  /// Whether a masked statement shows that its script is for PostgreSQL.
  static boolean recognizes(String text) {
    return Stream.of(SETTING, SET_CONFIG, DEFAULT_SEARCH_PATH, OF_DATABASE)
        .anyMatch(pattern -> pattern.matcher(text).matches());
  }

  /// The encoding of the script's next lines.
  ClientEncoding encoding() {
    return encoding;
  }

  static boolean isSetting(String text) {
    return SETTING.matcher(text).matches();
  }

  static boolean isOpen(SqlSession session, String database) {
    return session
        .database()
        .<Boolean>reading(
            ReadOptions.STRICT, tx -> Databases.isNamed(tx, session.databaseId(), database));
  }

  static ShellError otherDatabase(String name) {
    return new ShellError(
        ExitCode.FAILED,
        "a script stays in its database, but this line is for the database %s: select it with --database, or remove this line\nhint: create and drop databases with meridian sql -c"
            .formatted(name));
  }

  static boolean managesDatabase(String text) {
    return OF_DATABASE.matcher(text).matches();
  }

  /// Returns the database that a connection command selects.
  static Optional<String> database(String line) {
    Matcher connect = CONNECT.matcher(line);
    return connect.matches() ? Optional.of(connect.replaceFirst("$1$2$3")) : Optional.empty();
  }

  /// Whether a line is one of psql's connection commands.
  static boolean isConnectionCommand(String line) {
    return line.strip().matches("\\\\(restrict|unrestrict|connect|c)\\s.*");
  }

  @Override
  public String unqualified(MaskedStatement statement) {
    return SCHEMA
        .matcher(statement.text())
        .replaceAll(one -> statement.value(one.group(1)).equalsIgnoreCase("public") ? "" : "$0");
  }

  @Override
  public Optional<String> field(
      MaskedStatement statement, String literal, FieldConverter.Kind column) {
    Matcher known = LITERAL.matcher(literal);
    if (!known.matches() || known.group(1) == null) {
      return Optional.of(literal).filter(_ -> known.matches());
    }
    String text = statement.value(known.group(1));
    // N'...' is a CHAR, whose trailing blanks are not stored.
    return Optional.of(known.start(1) > 0 ? text.replaceFirst("(?<! ) ++\\z", "") : text);
  }

  @Override
  public TranslatedStatement translate(MaskedStatement statement) throws SQLException {
    String text =
        NATIONAL
            .matcher(unqualified(statement))
            .replaceAll(one -> national(statement, one.group(1)));
    String sql = statement.restore(text);
    Matcher setting = SETTING.matcher(text);
    if (setting.matches()) {
      return set(setting.group(1).toLowerCase(Locale.ROOT), statement.value(setting.group(2)), sql);
    }
    Matcher config = SET_CONFIG.matcher(text);
    if (config.matches()) {
      if (!statement.value(config.group(1)).equals("search_path")
          || !statement.value(config.group(2)).isEmpty()) {
        throw TranslatedStatement.unsupported("set_config in a script", sql);
      }
      isOfPgDump = true;
      return TranslatedStatement.skip(sql, NO_MEANING);
    }
    if (DEFAULT_SEARCH_PATH.matcher(text).matches() || isMeaningless(text)) {
      return TranslatedStatement.skip(sql, NO_MEANING);
    }
    Matcher database = OF_DATABASE.matcher(text);
    if (database.matches()) {
      String name = database.group(2);
      return manage(
          database.group(1),
          name.startsWith("\"") ? statement.value(name) : name.toLowerCase(Locale.ROOT),
          sql);
    }
    if (isOfPgDump && RIGHTS.matcher(text).matches()) {
      return TranslatedStatement.skip(sql, "grant rights to this cluster's users");
    }
    if (SEARCH_PATH.matcher(text).matches()) {
      // The translation drops `public.`, so such a name would then denote another table.
      if (Stream.of(text.split("[ ,=]+")).map(statement::value).noneMatch(QualifiedName::isDefault)
          || !session.catalog().all(Definition.Schema.class).isEmpty()) {
        throw TranslatedStatement.unsupported("a search path with other schemas in a script", sql);
      }
      hasSearchPath = true;
      return TranslatedStatement.skip(sql, NO_MEANING);
    }
    if (hasSearchPath && text.matches("(?is)CREATE SCHEMA .*")) {
      throw TranslatedStatement.unsupported("a schema in a script that sets a search path", sql);
    }
    Matcher comment = COLUMN_COMMENT.matcher(text);
    if (comment.matches()
        && session.catalog().named(statement.value(comment.group(1))).orElse(null)
            instanceof ViewDefinition) {
      return TranslatedStatement.skip(sql, "the columns of a view have no comments");
    }
    Matcher setval = SETVAL.matcher(text);
    if (setval.matches()) {
      return restart(statement, setval);
    }
    if (DEFINITION.matcher(text).matches()) {
      text = respelled(statement, isOfPgDump ? PgDumpExpressions.asWritten(statement, text) : text);
      sql = statement.restore(text);
    }
    return INDEX.matcher(text).matches() && canBind(sql)
        ? TranslatedStatement.run(sql)
        : TranslatedStatement.of(statement, text);
  }

  /// Whether a statement creates a partial or expression index on which no result depends.
  boolean isOptionalIndex(String sql) throws SQLException {
    return sql.matches("(?is)CREATE INDEX .*")
        && canBind(sql)
        && session.plan(sql).translation().definition().flatMap(bound -> bound.index()).isPresent();
  }

  private boolean canBind(String sql) throws SQLException {
    try {
      session.plan(sql);
      return true;
    } catch (SQLException refused) {
      if (!String.valueOf(refused.getSQLState()).matches("(0A|42|90|HY)...")) {
        throw refused;
      }
      return false;
    }
  }

  private static boolean isMeaningless(String text) {
    return MEANINGLESS.matcher(text).matches()
        && (!SEVERAL_ACTIONS.matcher(text).matches()
            || Stream.of(text.split(",", -1))
                .allMatch(
                    action -> MEANINGLESS.matcher("ALTER TABLE t " + action.strip()).matches()));
  }

  private static String national(MaskedStatement statement, String literal) {
    String text = statement.value(literal);
    return text.endsWith(" ") ? "CAST(%s AS CHAR(%d))".formatted(literal, text.length()) : "$0";
  }

  /// Applies or refuses each setting that affects what is stored, or where.
  private TranslatedStatement set(String name, String value, String sql) throws SQLException {
    if (name.equals("client_encoding")) {
      encoding =
          ClientEncoding.named(value)
              .orElseThrow(
                  () ->
                      new SQLException(
                          "the encoding %s is not supported: write the script with pg_dump --encoding=UTF8, or convert it with iconv and remove this line"
                              .formatted(value),
                          "0A000"));
      return new TranslatedStatement(List.of(), Optional.empty());
    }
    if (name.equals("default_tablespace")) {
      requireTablespace(value);
      return TranslatedStatement.run(sql);
    }
    if (name.equals("standard_conforming_strings") && !value.matches("(?i)on|true")) {
      throw new SQLException(
          "backslashes in literals are plain characters here: write the script with"
              + " standard_conforming_strings = on",
          "0A000");
    }
    return name.equals("lock_timeout") && !value.equals("0")
        ? TranslatedStatement.run(sql)
        : TranslatedStatement.skip(sql, NO_MEANING);
  }

  private void requireTablespace(String name) throws SQLException {
    if (!name.isEmpty()
        && !name.matches("(?i)default|" + Definition.Tablespace.DEFAULT_NAME)
        && new Tablespaces(session.catalog()).find(name).isEmpty()) {
      throw new SQLException(
          "tablespace \"%s\" does not exist: create it first, or write the script with pg_dump --no-tablespaces"
              .formatted(name),
          "42704");
    }
  }

  /// Skips a statement that would only provide the empty database which the session has open.
  private TranslatedStatement manage(String verb, String database, String sql) throws SQLException {
    if (!isOpen(session, database)) {
      throw otherDatabase(database);
    }
    if (verb.equalsIgnoreCase("ALTER")) {
      throw TranslatedStatement.unsupported("ALTER DATABASE in a script", sql);
    }
    if (verb.equalsIgnoreCase("DROP") && !session.catalog().all(Definition.Named.class).isEmpty()) {
      throw new ShellError(
          ExitCode.FAILED,
          "a script cannot drop its own database, and %s is not empty: drop and create it with meridian sql -c"
              .formatted(database));
    }
    return TranslatedStatement.skip(sql, "the script is loaded into this database");
  }

  private static String respelled(MaskedStatement statement, String text) {
    String ours = text;
    for (Map.Entry<Pattern, String> spelling : SPELLINGS) {
      ours = spelling.getKey().matcher(ours).replaceAll(spelling.getValue());
    }
    ours =
        TODAY
            .matcher(ours)
            .replaceAll(
                cast -> statement.value(cast.group(1)).equals("now") ? "CURRENT_DATE" : "$0");
    return NEXTVAL
        .matcher(ours)
        .replaceAll(call -> "NEXT VALUE FOR " + statement.name(sequence(statement, call.group(1))));
  }

  /// Extracts the sequence name from a literal such as `'public."Order_id_seq"'`.
  private static String sequence(MaskedStatement statement, String literal) {
    var name = new MaskedStatement(statement.value(literal), false);
    List<String> parts = Stream.of(name.text().split("\\.")).map(name::value).toList();
    return parts.size() == 1
        ? parts.getFirst()
        : new QualifiedName(parts.getFirst(), parts.getLast()).stored();
  }

  private TranslatedStatement restart(MaskedStatement statement, Matcher setval)
      throws SQLException {
    String name = sequence(statement, setval.group(1));
    if (!(session.catalog().named(name).orElse(null) instanceof Definition.Sequence sequence)) {
      throw new SQLException("there is no sequence " + name, "90036");
    }
    long step = "false".equalsIgnoreCase(setval.group(3)) ? 0 : sequence.step();
    return TranslatedStatement.run(
        "ALTER SEQUENCE %s RESTART WITH %d"
            .formatted(
                Token.quoted(sequence.name()),
                new BigInteger(setval.group(2)).add(BigInteger.valueOf(step))));
  }
}
