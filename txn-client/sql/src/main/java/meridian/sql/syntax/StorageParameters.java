package meridian.sql.syntax;

import java.math.BigDecimal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The parameters in `WITH (...)` and `SET (...)`. Most only tune PostgreSQL's storage, but their
/// values are checked as it checks them.
public final class StorageParameters {
  public static final String TABLE = "table";
  public static final String PARTITIONED = "partitioned table";
  public static final String VIEW = "view";
  public static final String COLUMN = "column";

  private static final String TOAST = "toast";
  private static final String BOOLEAN = "t(r(ue?)?)?|f(a(l(se?)?)?)?|y(es?)?|no?|on|off?|[01]";

  /// @param owners the kinds of objects and the index methods that have it
  private record Parameter(Set<String> owners, Predicate<String> isValid) {}

  private static final Map<String, Parameter> ALL = new HashMap<>();

  static {
    String anyTable = TABLE + "," + PARTITIONED;
    String vacuumed = TABLE + "," + TOAST;
    int most = Integer.MAX_VALUE;
    declare("replicated tablespace_column primary_key key_column oids", anyTable, _ -> true);
    declare("security_barrier security_invoker", VIEW, matches(BOOLEAN));
    declare("n_distinct n_distinct_inherited", COLUMN, between(-1, Double.MAX_VALUE));
    declare("fillfactor", TABLE + ",btree,hash,gist", rounded(10, 100));
    declare("deduplicate_items", "btree", matches(BOOLEAN));
    declare("vacuum_cleanup_index_scale_factor", "btree", between(0, 1e10));
    declare("fastupdate", "gin", matches(BOOLEAN));
    declare("gin_pending_list_limit", "gin", rounded(64, most));
    declare("buffering", "gist", matches("on|off|auto"));
    declare("autosummarize", "brin", matches(BOOLEAN));
    declare("pages_per_range", "brin", rounded(1, 131_072));
    declare("user_catalog_table", TABLE, matches(BOOLEAN));
    declare("parallel_workers", TABLE, rounded(0, 1024));
    declare("toast_tuple_target", TABLE, rounded(128, 8160));
    declare("autovacuum_analyze_threshold", TABLE, rounded(0, most));
    declare("autovacuum_analyze_scale_factor", TABLE, between(0, 100));
    declare("autovacuum_enabled vacuum_truncate", vacuumed, matches(BOOLEAN));
    declare("vacuum_index_cleanup", vacuumed, matches("auto|on|off|true|false|yes|no|[01]"));
    declare("autovacuum_vacuum_threshold", vacuumed, rounded(0, most));
    declare(
        "autovacuum_vacuum_insert_threshold log_autovacuum_min_duration",
        vacuumed,
        rounded(-1, most));
    declare("autovacuum_vacuum_cost_limit", vacuumed, rounded(1, 10_000));
    declare(
        "autovacuum_vacuum_cost_delay autovacuum_vacuum_scale_factor autovacuum_vacuum_insert_scale_factor",
        vacuumed,
        between(0, 100));
    declare(
        "autovacuum_freeze_min_age autovacuum_multixact_freeze_min_age", vacuumed, rounded(0, 1e9));
    declare("autovacuum_freeze_max_age", vacuumed, rounded(100_000, 2e9));
    declare("autovacuum_multixact_freeze_max_age", vacuumed, rounded(10_000, 2e9));
    declare(
        "autovacuum_freeze_table_age autovacuum_multixact_freeze_table_age",
        vacuumed,
        rounded(0, 2e9));
  }

  private StorageParameters() {}

  private static void declare(String names, String owners, Predicate<String> isValid) {
    var parameter = new Parameter(Set.of(owners.split(",")), isValid);
    for (String name : List.of(names.split(" "))) {
      ALL.put(name, parameter);
      if (parameter.owners().contains(TOAST)) {
        ALL.put(TOAST + "." + name, parameter);
      }
    }
  }

  private static Predicate<String> matches(String regex) {
    return Pattern.compile(regex, Pattern.CASE_INSENSITIVE).asMatchPredicate();
  }

  private static Predicate<String> between(double least, double most) {
    return text -> number(text) >= least && number(text) <= most;
  }

  private static Predicate<String> rounded(double least, double most) {
    return text -> Math.rint(number(text)) >= least && Math.rint(number(text)) <= most;
  }

  private static double number(String text) {
    if (text.matches("(?i)\\s*[-+]?0[x\\d].*")) {
      throw SqlError.unsupported("the octal or hexadecimal number " + text, "write it in decimal");
    }
    try {
      return new BigDecimal(text.strip()).doubleValue();
    } catch (NumberFormatException invalid) {
      return Double.NaN;
    }
  }

  /// Reads parameters in parentheses. One without a value is `true`.
  static List<Map.Entry<String, String>> parse(Tokens in) {
    List<Map.Entry<String, String>> all = in.enclosed(() -> in.list(() -> parameter(in)));
    var seen = new HashSet<String>();
    for (String name : names(all)) {
      if (!seen.add(name) && !name.equals("key_column")) {
        throw new SqlError("22023", "parameter \"%s\" specified more than once".formatted(name));
      }
    }
    return all;
  }

  static List<String> names(List<Map.Entry<String, String>> parameters) {
    return parameters.stream().map(Map.Entry::getKey).toList();
  }

  private static Map.Entry<String, String> parameter(Tokens in) {
    int at = in.offset();
    String name = String.join(".", in.dottedLabels());
    String value = in.take("=") ? in.takeAny("-", "+") + in.next().value() : "true";
    Parameter parameter = ALL.get(name);
    if (parameter == null || (name.equals("oids") && !value.equals("false"))) {
      throw SqlError.unsupported("the storage parameter " + name, "leave it out").at(at);
    }
    if (!parameter.isValid().test(value)) {
      throw new SqlError("22023", "invalid value for option \"%s\": %s".formatted(name, value))
          .at(at);
    }
    return Map.entry(name, value);
  }

  /// @param owner a kind of object, or the method of an index
  public static void requireOwner(List<String> names, String owner) {
    for (String name : names) {
      // PostgreSQL checks these only for a table that needs a TOAST table.
      boolean isIgnored = name.startsWith(TOAST + ".") && owner.equals(PARTITIONED);
      if (!isIgnored && !Objects.requireNonNull(ALL.get(name)).owners().contains(owner)) {
        throw new SqlError("22023", "unrecognized parameter \"%s\"".formatted(name));
      }
    }
  }
}
