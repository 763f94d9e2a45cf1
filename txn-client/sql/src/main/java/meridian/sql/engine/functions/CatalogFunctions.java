package meridian.sql.engine.functions;

import static java.util.Objects.requireNonNull;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.CharType.CHAR;
import static meridian.sql.engine.types.IntegerType.INT2;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.ObjectNameType.REGCLASS;
import static meridian.sql.engine.types.ObjectNameType.REGROLE;
import static meridian.sql.engine.types.ObjectNameType.REGTYPE;
import static meridian.sql.engine.types.OidType.OID;
import static meridian.sql.engine.types.OpaqueType.ACL_ITEM;
import static meridian.sql.engine.types.OpaqueType.NODE_TREE;
import static meridian.sql.engine.types.PseudoType.ANY;
import static meridian.sql.engine.types.TextType.NAME;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.VectorType.OIDVECTOR;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.SessionServices;
import meridian.sql.engine.types.SystemObjects;
import meridian.sql.engine.types.SystemObjects.Kind;
import meridian.sql.engine.types.SystemObjects.Text;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The functions that describe the objects in the system catalogs.
final class CatalogFunctions {
  /// PostgreSQL's number for the only encoding of a database.
  private static final int UTF8 = 6;

  /// PostgreSQL's bits for the kinds of changes: 4 for UPDATE, 8 for INSERT and 16 for DELETE.
  private static final int DELETE_EVENT = 16;

  private static final int ALL_EVENTS = 28;

  private static final RecordType OPTION =
      RecordType.of(List.of(new Field("option_name", TEXT), new Field("option_value", TEXT)));

  private CatalogFunctions() {}

  static void declare(Rows rows) {
    declareNames(rows);
    declareDefinitions(rows);
    declareComments(rows);
    declareUpdatability(rows);
    declareAbsentFeatures(rows);
    rows.function("pg_encoding_to_char", INT4).returns(NAME, CatalogFunctions::encoding).stable();
    rows.function("pg_char_to_encoding", NAME)
        .returns(INT4, CatalogFunctions::encodingNumber)
        .stable();
    rows.function("pg_index_column_has_property", REGCLASS, INT4, TEXT)
        .stable(BOOL, CatalogFunctions::hasProperty);
    rows.function("getdatabaseencoding").computes(NAME, _ -> encoding(UTF8)).stable();
    rows.function("pg_client_encoding")
        .computes(NAME, call -> call.context().setting("client_encoding").orElse(encoding(UTF8)))
        .stable();
    rows.function("acldefault", CHAR, OID)
        .computes(ACL_ITEM.array(), CatalogFunctions::defaultPrivileges);
    declareSize(rows, "pg_table_size pg_relation_size", SessionServices.Stored.RELATION);
    declareSize(rows, "pg_indexes_size", SessionServices.Stored.INDEXES);
    declareSize(rows, "pg_total_relation_size", SessionServices.Stored.BOTH);
    rows.function("pg_get_keywords")
        .returnsSet(KeywordList.ROW, _ -> KeywordList.read().iterator())
        .stable();
    rows.function("pg_size_pretty", INT8).returns(TEXT, CatalogFunctions::prettySize);
    rows.function("pg_options_to_table", TEXT.array())
        .returnsSet(
            OPTION,
            call ->
                call.get(0, TEXT.array()).elements().stream()
                    .map(CatalogFunctions::option)
                    .iterator())
        .named("options_array")
        .stable();
  }

  private static SystemObjects objects(Call call) {
    return SystemObjects.of(call.context());
  }

  private static void declareNames(Rows rows) {
    rows.function("pg_typeof", ANY)
        .computes(REGTYPE, call -> call.type(0).oid())
        .acceptsNulls()
        .stable();
    rows.function("format_type", OID, INT4)
        .computes(
            TEXT,
            call ->
                call.isNull(0)
                    ? null
                    : objects(call).formatType(call.get(0, OID), (Integer) call.value(1)))
        .acceptsNulls()
        .stable();
    rows.function("oidvectortypes", OIDVECTOR)
        .computes(
            TEXT,
            call ->
                call.get(0, OIDVECTOR).elements().stream()
                    .map(type -> objects(call).formatType((Integer) requireNonNull(type), null))
                    .collect(Collectors.joining(", ")))
        .stable();
    rows.function("pg_get_userbyid", OID)
        .stable(
            NAME,
            (context, oid) ->
                SystemObjects.of(context)
                    .name(Kind.ROLE, oid, context)
                    .map(quoted -> Identifiers.parts(quoted).getFirst())
                    .orElse("unknown (OID=" + Integer.toUnsignedString(oid) + ")"));
    declareVisibility(rows, "table", Kind.RELATION);
    declareVisibility(rows, "type", Kind.TYPE);
    declareVisibility(rows, "function", Kind.SIGNATURE);
    declareVisibility(rows, "collation", Kind.COLLATION);
    declareVisibility(rows, "operator", Kind.OPERATOR);
    declareVisibility(rows, "opclass", Kind.OPERATOR_CLASS);
    rows.function("pg_get_serial_sequence", TEXT, TEXT)
        .stable(
            TEXT,
            (context, table, column) ->
                SystemObjects.of(context)
                    .ownedSequence(REGCLASS.named(table, context), column)
                    .orElse(null));
  }

  private static void declareVisibility(Rows rows, String word, Kind kind) {
    rows.function("pg_" + word + "_is_visible", OID)
        .stable(
            BOOL,
            (context, oid) -> SystemObjects.of(context).isVisible(kind, oid, context).orElse(null));
  }

  private static void declareDefinitions(Rows rows) {
    for (Text text : List.of(Text.CONSTRAINT, Text.VIEW, Text.RULE, Text.TRIGGER)) {
      String name = "pg_get_" + Ascii.toLowerCase(text.name()) + "def";
      declareText(rows, name, text);
      rows.function(name, OID, BOOL)
          .stable(TEXT, (context, oid, isPretty) -> text(context, text, oid, isPretty));
    }
    declareText(rows, "pg_get_indexdef", Text.INDEX);
    declareText(rows, "pg_get_partkeydef", Text.PARTITION_KEY);
    declareText(rows, "pg_get_partition_constraintdef", Text.PARTITION_CONDITION);
    rows.function("pg_partition_ancestors", REGCLASS)
        .returnsSet(REGCLASS, call -> objects(call).ancestors(call.get(0, REGCLASS)).iterator())
        .named("partitionid", "relid")
        .volatility(Overload.Volatility.VOLATILE);
    declareText(rows, "pg_get_functiondef", Text.FUNCTION);
    declareText(rows, "pg_get_function_arguments", Text.ARGUMENTS);
    declareText(rows, "pg_get_function_identity_arguments", Text.IDENTITY_ARGUMENTS);
    declareText(rows, "pg_get_function_result", Text.RESULT);
    rows.function("pg_get_function_arg_default", OID, INT4)
        .stable(
            TEXT,
            (context, oid, position) ->
                SystemObjects.of(context).parameterDefault(oid, position).orElse(null));
    rows.function("pg_get_viewdef", OID, INT4)
        .stable(
            TEXT,
            (context, oid, width) -> {
              if (width != 0) {
                throw SqlError.unsupported(
                    "wrapping a view's text at a column", "pass TRUE instead");
              }
              return text(context, Text.VIEW, oid, true);
            });
    rows.function("pg_get_viewdef", TEXT)
        .stable(
            TEXT,
            (context, name) -> text(context, Text.VIEW, REGCLASS.named(name, context), false));
    rows.function("pg_get_viewdef", TEXT, BOOL)
        .stable(
            TEXT,
            (context, name, isPretty) ->
                text(context, Text.VIEW, REGCLASS.named(name, context), isPretty));
    rows.function("pg_get_indexdef", OID, INT4, BOOL)
        .stable(
            TEXT,
            (context, oid, key, isPretty) ->
                key == 0
                    ? text(context, Text.INDEX, oid, isPretty)
                    : SystemObjects.of(context).indexKey(oid, key, isPretty).orElse(null));
    rows.function("pg_get_expr", NODE_TREE, OID).returns(TEXT, (text, _) -> text).stable();
    rows.function("pg_get_expr", NODE_TREE, OID, BOOL)
        .stable(
            TEXT,
            (context, text, _, isPretty) ->
                isPretty ? SystemObjects.of(context).pretty(text) : text);
  }

  private static void declareText(Rows rows, String names, Text text) {
    rows.function(names, OID).stable(TEXT, (context, oid) -> text(context, text, oid, false));
  }

  private static @Nullable String text(Context context, Text text, int oid, boolean isPretty) {
    return SystemObjects.of(context).text(text, oid, isPretty).orElse(null);
  }

  /// Views have no triggers, so the last argument makes no difference.
  private static void declareUpdatability(Rows rows) {
    rows.function("pg_relation_is_updatable", REGCLASS, BOOL)
        .stable(
            INT4,
            (context, relation, _) ->
                SystemObjects.of(context)
                    .assignableColumns(relation)
                    .map(columns -> columns.isEmpty() ? DELETE_EVENT : ALL_EVENTS)
                    .orElse(0));
    rows.function("pg_column_is_updatable", REGCLASS, INT2, BOOL)
        .stable(
            BOOL,
            (context, relation, column, _) ->
                SystemObjects.of(context)
                    .assignableColumns(relation)
                    .orElse(List.of())
                    .contains((int) column));
  }

  private static void declareComments(Rows rows) {
    rows.function("obj_description", OID)
        .stable(
            TEXT,
            (context, oid) ->
                SystemObjects.of(context).comment(Optional.empty(), oid, 0).orElse(null));
    rows.function("obj_description shobj_description", OID, NAME)
        .stable(
            TEXT,
            (context, oid, table) ->
                SystemObjects.of(context).comment(Optional.of(table), oid, 0).orElse(null));
    rows.function("col_description", OID, INT4)
        .stable(
            TEXT,
            (context, oid, column) ->
                SystemObjects.of(context)
                    .comment(Optional.of("pg_class"), oid, column)
                    .orElse(null));
  }

  /// Tools ask about these for every database. The answers are PostgreSQL's for one that has no
  /// operator families, statistics objects, publications or standby, and no other session with
  /// temporary tables.
  private static void declareAbsentFeatures(Rows rows) {
    rows.function(
            "pg_get_statisticsobjdef pg_get_statisticsobjdef_columns pg_get_function_sqlbody", OID)
        .returns(TEXT, _ -> null)
        .stable();

    rows.function("pg_opfamily_is_visible", OID).returns(BOOL, _ -> null).stable();
    rows.function("pg_relation_is_publishable", REGCLASS).returns(BOOL, _ -> false).stable();
    rows.function("pg_is_in_recovery")
        .computes(BOOL, _ -> false)
        .volatility(Overload.Volatility.VOLATILE);
    rows.function("pg_my_temp_schema")
        .computes(
            OID, call -> objects(call).find(Kind.SCHEMA, "pg_temp_1", call.context()).orElse(0))
        .stable();
    rows.function("pg_is_other_temp_schema", OID).returns(BOOL, _ -> false).stable();
    rows.function("pg_tablespace_location", OID).returns(TEXT, _ -> "").stable();
  }

  private static String encoding(int number) {
    if (number != UTF8) {
      throw SqlError.unsupported("the encoding " + number, "all text is UTF8");
    }
    return "UTF8";
  }

  private static int encodingNumber(String name) {
    if (!List.of("utf8", "utf-8", "unicode").contains(Ascii.toLowerCase(name))) {
      throw SqlError.unsupported("the encoding " + name, "all text is UTF8");
    }
    return UTF8;
  }

  /// Answers as for a B-tree, which every index with entries is.
  private static @Nullable Boolean hasProperty(
      Context context, int index, int key, String property) {
    Optional<Integer> options = SystemObjects.of(context).indexOptions(index, key);
    if (options.isEmpty()) {
      return null;
    }
    boolean isDescending = (options.get() & 1) != 0;
    boolean hasNullsFirst = (options.get() & 2) != 0;
    return switch (Ascii.toLowerCase(property)) {
      case "asc" -> !isDescending;
      case "desc" -> isDescending;
      case "nulls_first" -> hasNullsFirst;
      case "nulls_last" -> !hasNullsFirst;
      case "orderable", "returnable", "search_array", "search_nulls" -> true;
      case "distance_orderable" -> false;
      default -> null;
    };
  }

  private static RecordValue option(@Nullable Object text) {
    String[] parts = String.valueOf(text).split("=", 2);
    return new RecordValue(
        OPTION.fields().orElseThrow(), Arrays.asList(Arrays.copyOf(parts, 2, Object[].class)));
  }

  /// The privileges that PostgreSQL gives a new object: those of everybody, and of its owner.
  private static ArrayValue defaultPrivileges(Call call) {
    String owner = REGROLE.format(call.get(1, OID), call.context());
    List<String> privileges =
        switch (call.get(0, CHAR)) {
          case "c" -> List.of("", "");
          case "r" -> List.of("", "arwdDxt");
          case "s" -> List.of("", "rwU");
          case "n" -> List.of("", "UC");
          case "d" -> List.of("Tc", "CTc");
          case "f" -> List.of("X", "X");
          case "l", "T" -> List.of("U", "U");
          case "F", "S" -> List.of("", "U");
          case "L" -> List.of("", "rw");
          case "t" -> List.of("", "C");
          case String other ->
              throw SqlError.unsupported(
                  "the kind of object \"" + other + '"', "see acldefault in PostgreSQL's manual");
        };
    return ArrayValue.of(
        IntStream.range(0, 2)
            .filter(i -> !privileges.get(i).isEmpty())
            .mapToObj(i -> (i == 0 ? "" : owner) + "=" + privileges.get(i) + "/" + owner)
            .toList());
  }

  /// A unit is used up to 10,239. The number is rounded half away from zero.
  private static String prettySize(long bytes) {
    if (bytes > -10_240 && bytes < 10_240) {
      return bytes + " bytes";
    }
    Iterator<String> units = List.of("kB", "MB", "GB", "TB", "PB").iterator();
    for (long halves = bytes / 512; ; halves /= 1_024) {
      String unit = units.next();
      if (Math.abs(halves) < 20_479 || !units.hasNext()) {
        return (halves + Long.signum(halves)) / 2 + " " + unit;
      }
    }
  }

  private static void declareSize(Rows rows, String names, SessionServices.Stored part) {
    rows.function(names, REGCLASS)
        .computes(
            INT8,
            call ->
                SessionServices.of(call.context()).size(call.get(0, REGCLASS), part).orElse(null))
        .volatility(Overload.Volatility.VOLATILE);
  }
}
