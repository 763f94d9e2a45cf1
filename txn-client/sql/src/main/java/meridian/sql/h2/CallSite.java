package meridian.sql.h2;

import java.lang.StackWalker.StackFrame;
import java.util.Iterator;
import org.h2.command.dml.DataChangeStatement;
import org.h2.command.dml.Insert;
import org.h2.command.query.Query;
import org.h2.expression.Expression;
import org.h2.index.Index;
import org.h2.index.IndexCondition;

/// For which rows H2 is computing a value. H2 has no hook that tells, and a statement's text does
/// not either, because the binder and the planner move expressions. The stack does.
enum CallSite {
  /// For the row that is written or returned next.
  ROW,
  /// For the query of an INSERT, which may or may not hand over each row at once.
  SOURCE,
  /// For rows that are all computed before the first is used.
  BUFFER;

  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  /// Classifies the work for which H2 has called into Meridian.
  ///
  /// @param writesEachRow whether an UPDATE, DELETE or MERGE writes a row before it reads the next
  static CallSite current(boolean writesEachRow) {
    return STACK.walk(
        frames ->
            of(
                frames.dropWhile(frame -> !frame.getClassName().startsWith("org.h2.")).iterator(),
                writesEachRow));
  }

  private static CallSite of(Iterator<StackFrame> outwards, boolean writesEachRow) {
    CallSite site = ROW;
    while (outwards.hasNext()) {
      Class<?> type = outwards.next().getDeclaringClass();
      if (Expression.class.isAssignableFrom(type) || type == IndexCondition.class) {
        site = ROW; // its subqueries end before it has a value, as in PostgreSQL
      } else if (Index.class.isAssignableFrom(type)) {
        site = BUFFER; // an item of FROM
      } else if (Query.class.isAssignableFrom(type) && site == ROW) {
        site = SOURCE;
      } else if (DataChangeStatement.class.isAssignableFrom(type)) {
        return type == Insert.class || (site == ROW && writesEachRow) ? site : BUFFER;
      } else if (type == NestedStatements.class) {
        break;
      }
    }
    return site == SOURCE ? ROW : site;
  }

  /// Whether the row that an INSERT is receiving comes straight from the loop of its query.
  static boolean isStreaming() {
    return STACK.walk(
        frames ->
            frames
                .takeWhile(frame -> !frame.getMethodName().equals("update"))
                .anyMatch(frame -> frame.getMethodName().equals("queryFlat")));
  }
}
