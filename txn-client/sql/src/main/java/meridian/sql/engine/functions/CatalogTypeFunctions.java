package meridian.sql.engine.functions;

import static meridian.sql.engine.functions.Overload.Kind.ASSIGNMENT_CAST;
import static meridian.sql.engine.functions.Overload.Kind.IMPLICIT_CAST;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.CharType.CHAR;
import static meridian.sql.engine.types.IntegerType.INT2;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.ObjectNameType.REGCLASS;
import static meridian.sql.engine.types.ObjectNameType.REGPROC;
import static meridian.sql.engine.types.ObjectNameType.REGPROCEDURE;
import static meridian.sql.engine.types.OidType.OID;
import static meridian.sql.engine.types.OpaqueType.NODE_TREE;
import static meridian.sql.engine.types.TextType.BPCHAR;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.TextType.VARCHAR;
import static meridian.sql.engine.types.VectorType.OIDVECTOR;

import java.util.List;
import meridian.sql.engine.types.CharType;
import meridian.sql.engine.types.ObjectNameType;
import meridian.sql.engine.types.TextType;

/// The casts and comparisons of the types that only the system catalogs use.
final class CatalogTypeFunctions {
  private CatalogTypeFunctions() {}

  static void declare(Rows rows) {
    rows.comparisons(CHAR);
    rows.cast(IMPLICIT_CAST, CHAR).returns(TEXT, CharType::text);
    rows.cast(ASSIGNMENT_CAST, CHAR).returns(VARCHAR, CharType::text);
    for (TextType text : List.of(TEXT, VARCHAR, BPCHAR)) {
      rows.cast(ASSIGNMENT_CAST, text).returns(CHAR, CharType::of);
    }
    rows.cast(IMPLICIT_CAST, NODE_TREE).relabels(TEXT);
    rows.operator("=", OIDVECTOR, OIDVECTOR).returns(BOOL, OIDVECTOR::equal);
    rows.operator("<>", OIDVECTOR, OIDVECTOR).returns(BOOL, (a, b) -> !OIDVECTOR.equal(a, b));

    for (ObjectNameType type : ObjectNameType.ALL) {
      rows.cast(IMPLICIT_CAST, OID).relabels(type);
      rows.cast(IMPLICIT_CAST, INT4).relabels(type);
      rows.cast(IMPLICIT_CAST, INT2).returns(type, Short::intValue);
      rows.cast(IMPLICIT_CAST, INT8).returns(type, OtherFunctions::toOid);
      rows.cast(IMPLICIT_CAST, type).relabels(OID);
      rows.cast(ASSIGNMENT_CAST, type).relabels(INT4);
      rows.cast(ASSIGNMENT_CAST, type).returns(INT8, Integer::toUnsignedLong);
      rows.function("to_" + type.name(), TEXT)
          .stable(type, (context, name) -> type.find(name, context).orElse(null));
    }
    rows.cast(IMPLICIT_CAST, REGPROC).relabels(REGPROCEDURE);
    rows.cast(IMPLICIT_CAST, REGPROCEDURE).relabels(REGPROC);
    for (TextType text : List.of(TEXT, VARCHAR)) {
      rows.cast(IMPLICIT_CAST, text)
          .stable(REGCLASS, (context, name) -> REGCLASS.named(name, context));
    }
  }
}
