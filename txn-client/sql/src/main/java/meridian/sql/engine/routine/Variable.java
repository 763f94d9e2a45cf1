package meridian.sql.engine.routine;

import static meridian.sql.engine.types.PseudoType.ANY;
import static meridian.sql.engine.types.RecordType.RECORD;

import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;

/// A variable or a parameter. One of type `record` takes the type of each row that is assigned to
/// it, and one of type `any` that of each value.
///
/// @param slot its place in an [Activation]
record Variable(int slot, Field field, boolean isConstant, boolean isNotNull) {
  String name() {
    return field.name();
  }

  boolean isRecord() {
    return field.type().equals(RECORD);
  }

  boolean isComposite() {
    return field.type().base() instanceof RecordType;
  }

  boolean hasDynamicType() {
    return isRecord() || field.type().equals(ANY);
  }
}
