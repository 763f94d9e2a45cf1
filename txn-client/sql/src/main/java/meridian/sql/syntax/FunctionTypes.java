package meridian.sql.syntax;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The types of parameters and results. Each is a text: PostgreSQL's standard name without a
/// length, or the qualified name of a user's type or of a table.
public final class FunctionTypes {
  public static final String TRIGGER = "trigger";
  public static final String VOID = "void";
  public static final String RECORD = "record";

  /// The standard names by their synonyms.
  private static final Map<String, String> NAMES = new HashMap<>();

  static {
    String all =
        """
        boolean,bool;smallint,int2;integer,int,int4;bigint,int8;numeric,decimal;real,float4;
        double precision,float8,float;text;character varying,varchar,char varying;character,char;
        bytea;date;timestamp without time zone,timestamp;timestamp with time zone,timestamptz;
        time without time zone,time;time with time zone;interval;uuid;json;jsonb;inet;cidr;name;oid;
        regclass;regtype;regnamespace;void;trigger;record;anyelement;anyarray;anynonarray;anyenum;
        anycompatible;anycompatiblearray""";
    for (String entry : all.split(";\\s*", -1)) {
      List<String> names = List.of(entry.split(",", -1));
      names.forEach(name -> NAMES.put(name, names.getFirst()));
    }
  }

  private FunctionTypes() {}

  /// Whether a text is that of a type or of its array.
  public static boolean isOf(String text, String type) {
    return text.equals(type) || text.equals(type + "[]");
  }

  public static boolean isBuiltIn(String type) {
    return NAMES.containsKey(type.replace("[]", ""));
  }
}
