package meridian.sql.syntax;

import java.util.HashMap;
import java.util.Map;

/// PostgreSQL's SQLSTATEs, and the names by which programs raise and handle them.
public final class Conditions {
  /// Stands for every error that a handler may ignore without naming it.
  public static final String OTHERS = "others";

  private static final Map<String, String> STATES = new HashMap<>();

  static {
    String all =
        """
        02000 no_data 08000 connection_exception 09000 triggered_action_exception
        0A000 feature_not_supported 0LP01 invalid_grant_operation 20000 case_not_found
        21000 cardinality_violation 22000 data_exception 22001 string_data_right_truncation
        22003 numeric_value_out_of_range 22004 null_value_not_allowed 22005 error_in_assignment
        22007 invalid_datetime_format 22008 datetime_field_overflow 22011 substring_error
        22009 invalid_time_zone_displacement_value 2200H sequence_generator_limit_exceeded
        22012 division_by_zero 22015 interval_field_overflow 22018 invalid_character_value_for_cast
        2201B invalid_regular_expression 2201E invalid_argument_for_logarithm
        2201F invalid_argument_for_power_function 22021 character_not_in_repertoire
        22023 invalid_parameter_value 22025 invalid_escape_sequence 22026 string_data_length_mismatch
        2202E array_subscript_error 22032 invalid_json_text 22P02 invalid_text_representation
        22P05 untranslatable_character 23000 integrity_constraint_violation 23001 restrict_violation
        23502 not_null_violation 23503 foreign_key_violation 23505 unique_violation
        23514 check_violation 23P01 exclusion_violation 25000 invalid_transaction_state
        25001 active_sql_transaction 25006 read_only_sql_transaction
        27000 triggered_data_change_violation 28000 invalid_authorization_specification
        28P01 invalid_password 2BP01 dependent_objects_still_exist 2F000 sql_routine_exception
        2D000 invalid_transaction_termination 2F005 function_executed_no_return_statement
        3D000 invalid_catalog_name 3F000 invalid_schema_name 40000 transaction_rollback
        40001 serialization_failure 40P01 deadlock_detected 42501 insufficient_privilege
        42000 syntax_error_or_access_rule_violation 42601 syntax_error 42602 invalid_name
        42611 invalid_column_definition 42622 name_too_long 42701 duplicate_column
        42702 ambiguous_column 42703 undefined_column 42704 undefined_object 42710 duplicate_object
        42712 duplicate_alias 42723 duplicate_function 42725 ambiguous_function 42803 grouping_error
        42804 datatype_mismatch 42809 wrong_object_type 42830 invalid_foreign_key 42846 cannot_coerce
        42883 undefined_function 428C9 generated_always 42939 reserved_name 42P01 undefined_table
        42P02 undefined_parameter 42P04 duplicate_database 42P06 duplicate_schema
        42P07 duplicate_table 42P10 invalid_column_reference 42P13 invalid_function_definition
        42P16 invalid_table_definition 42P17 invalid_object_definition 44000 with_check_option_violation
        53000 insufficient_resources 53200 out_of_memory 53400 configuration_limit_exceeded
        54000 program_limit_exceeded 54001 statement_too_complex 55000 object_not_in_prerequisite_state
        55006 object_in_use 55P03 lock_not_available 55P04 unsafe_new_enum_value_usage
        57000 operator_intervention 57014 query_canceled 58000 system_error 58P01 undefined_file
        P0000 plpgsql_error P0001 raise_exception P0002 no_data_found P0003 too_many_rows
        P0004 assert_failure XX000 internal_error XX001 data_corrupted""";
    String[] words = all.split("\\s+", -1);
    for (int i = 0; i < words.length; i += 2) {
      STATES.put(words[i + 1], words[i]);
    }
  }

  private Conditions() {}

  /// Returns the SQLSTATE with a name, or the text itself if it is one.
  ///
  /// @throws SqlError if it is neither
  public static String state(String text) {
    String state = STATES.getOrDefault(text, text);
    if (!state.matches("[0-9A-Z]{5}")) {
      throw new SqlError("42704", "unrecognized exception condition \"" + text + '"');
    }
    return state;
  }

  /// Translates an SQLSTATE of the engine, which may be H2's.
  public static String ofEngine(String engine) {
    return switch (engine) {
      case "42000", "42001", "21S02" -> "42601";
      case "42S01", "42S11", "90035", "90038" -> "42P07";
      case "42S02", "42S03", "42S04", "90036", "90037" -> "42P01";
      case "42S12", "90057", "HY004", "90120" -> "42704";
      case "42S21" -> "42701";
      case "42S22" -> "42703";
      case "23506" -> "23503";
      case "23507", "90081" -> "23502";
      case "23513" -> "23514";
      case "22018", "90003", "90004" -> "22P02";
      case "22004" -> "22003";
      case "90006" -> "2200H";
      case "90008", "90009", "90010", "90150", "90151" -> "22023";
      case "90012" -> "42P02";
      case "90014", "90056" -> "22007";
      case "07001", "90015", "90022", "90087", "90110" -> "42883";
      case "90016", "90054", "90157" -> "42803";
      case "90017", "90023" -> "42P16";
      case "90040", "90096" -> "42501";
      case "90045" -> "42710";
      case "90053" -> "21000";
      case "90059" -> "42702";
      case "90063" -> "3B001";
      case "90068" -> "42P10";
      case "90079" -> "3F000";
      case "90082", "90083", "90085", "90107", "90152" -> "2BP01";
      case "90108" -> "53200";
      case "90148" -> "55000";
      case "90153" -> "42804";
      case "90154" -> "428C9";
      case "HYC00", "90106" -> "0A000";
      case "HYT00" -> "57014";
      default ->
          engine.startsWith("42S")
              ? "42000"
              : engine.startsWith("90") || engine.startsWith("HY") ? "XX000" : engine;
    };
  }
}
