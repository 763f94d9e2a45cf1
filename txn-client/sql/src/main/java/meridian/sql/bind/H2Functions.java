package meridian.sql.bind;

import java.util.List;
import java.util.Set;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.types.Kind;
import meridian.sql.types.Signatures;

/// The only functions that the binder leaves to H2. Any other name is unknown, even if a later
/// version of H2 defines it.
public final class H2Functions {
  /// The functions that PostgreSQL lacks, so that H2's meaning is the only one.
  public static final Set<String> OWN =
      Token.words(
          """
          abort_session any any_value array_contains array_get array_max_cardinality
          array_slice autocommit bit_and_agg bit_nand_agg bit_nor_agg bit_or_agg
          bit_xnor_agg bit_xor_agg bitcount bitget bitnand bitnor bitxnor cancel_session
          casewhen coalesce compress csvread csvwrite curdate curtime data_type_sql
          database database_path dateadd datediff day day_of_month day_of_week day_of_year
          dayname dayofmonth dayofweek dayofyear db_object_approximate_size
          db_object_approximate_total_size db_object_id db_object_size db_object_sql
          db_object_total_size decrypt difference disk_space_used encrypt envelope
          estimated_envelope expand file_read file_write formatdatetime gcd_agg greatest
          group_concat h2version hash hextoraw histogram hour ifnull insert instr
          intersects iso_day_of_week iso_week iso_year json_array json_arrayagg
          json_objectagg last_day lcase lcm_agg least link_schema listagg locate lock_mode
          lock_timeout lshift median memory_free memory_used minute month monthname nullif
          nvl nvl2 ora_hash parsedatetime quarter rand random_uuid ratio_to_report
          rawtohex readonly rotateleft rotateright roundmagic rshift schema second
          secure_rand session_id signal some soundex space stats_mode stddevp stringdecode
          stringencode stringtoutf8 sysdate systimestamp table_distinct timestampadd
          timestampdiff today transaction_id trim truncate truncate_value ucase ulshift
          urshift user utf8tostring uuid value var varp week xmlattr xmlcdata xmlnode
          xmlstartdoc xmltext year zero
          """);

  /// The functions of both. A test calls each of PostgreSQL's overloads, and requires its result or
  /// a refusal.
  private static final Set<String> SHARED =
      Token.words(
          """
          abs acos array_agg array_to_string asin atan atan2 avg bit_and bit_length bit_or
          bitand bitnot bitor bitxor bool_and bool_or btrim cardinality ceil ceiling char
          concat concat_ws convert corr cos cosh cot count covar_pop covar_samp cume_dist
          current_database currtid2 currval date_trunc degrees dense_rank every exp
          extract first_value floor gcd gen_random_uuid has_database_privilege
          has_schema_privilege has_table_privilege json_object lag last_value lastval lcm
          lead left ln log log10 ltrim max min mod mode nextval now nth_value ntile
          octet_length percent_rank percentile_cont percentile_disc pg_get_expr
          pg_postmaster_start_time pg_relation_size pg_stat_get_numscans
          pg_table_is_visible pg_total_relation_size pi power quote_ident radians random
          rank regexp_like regexp_replace regexp_substr regr_avgx regr_avgy regr_count
          regr_intercept regr_r2 regr_slope regr_sxx regr_sxy regr_syy right round
          row_number rtrim set_config sign sin sinh sqrt stddev stddev_pop stddev_samp
          string_agg substring sum tan tanh to_char to_date trim_array trunc unnest
          var_pop var_samp variance version xmlcomment date clock_timestamp
          """);

  private H2Functions() {}

  /// Refuses a function that is not listed. A function with a signature keeps H2's conversions for
  /// arguments that PostgreSQL refuses, and dumps call Meridian's own functions.
  static void require(String name, Environment environment) {
    if (!OWN.contains(name)
        && !SHARED.contains(name)
        && !Signatures.has(name)
        && !name.startsWith("meridian_")
        && !environment.isSystemCatalog()) {
      throw Calls.notFound(name);
    }
  }

  /// Refuses PostgreSQL's overloads that H2 would take for one of its own.
  static void refuseOtherOverloads(String name, List<Typed> arguments) {
    boolean isOther =
        switch (name + "/" + arguments.size()) {
          case "char/1" -> arguments.getFirst().kind().isText();
          case "substring/3" -> arguments.get(1).kind().isText();
          case "regexp_replace/4" -> arguments.getLast().kind().isInteger();
          case "gcd/2", "lcm/2" ->
              arguments.stream()
                  .anyMatch(one -> one.stored() == Kind.DECFLOAT || one.type().scale() > 0);
          default -> false;
        };
    if (isOther) {
      throw SqlError.unsupported(
          name + " of " + arguments.stream().map(Typed::type).toList(),
          "cast the arguments, or use another function");
    }
  }
}
