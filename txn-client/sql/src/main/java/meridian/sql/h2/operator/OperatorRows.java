package meridian.sql.h2.operator;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.sql.h2.function.Arguments;
import meridian.sql.h2.function.JsonFunctions;
import meridian.sql.h2.function.SetFunctions;
import meridian.sql.h2.internals.PlanTree;
import meridian.sql.lower.H2Text;
import meridian.sql.lower.Operator;
import org.h2.command.Prepared;
import org.h2.command.query.Query;
import org.h2.command.query.Select;
import org.h2.command.query.TableValueConstructor;
import org.h2.engine.SessionLocal;
import org.h2.message.DbException;
import org.h2.result.ResultInterface;
import org.h2.table.DualTable;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueBigint;
import org.h2.value.ValueJson;
import org.h2.value.ValueNull;
import org.h2.value.ValueRow;

/// Computes the rows of an [Operator].
public final class OperatorRows {

  private final SessionLocal session;
  private final OperatorHost host;
  private final Operator operator;
  private final List<TypeInfo> types;
  private final Map<String, OperatorTable> siblings;
  private final Map<H2Text, Prepared> prepared = new HashMap<>();

  /// The rows of an [Operator.Iteration], which its recursion sets before each step.
  private List<List<Value>> previous = List.of();

  /// @param siblings the statement's operators by name
  OperatorRows(
      SessionLocal session,
      OperatorHost host,
      Operator operator,
      List<TypeInfo> types,
      Map<String, OperatorTable> siblings) {
    this.session = session;
    this.host = host;
    this.operator = operator;
    this.types = types;
    this.siblings = siblings;
    List<H2Text> texts =
        switch (operator.rows()) {
          case Operator.Apply apply -> List.of(apply.query());
          case Operator.Step step -> List.of(step.query());
          case Operator.Expansion expansion -> List.of(expansion.arguments());
          case Operator.Recursion recursion -> List.of(recursion.seed(), recursion.step());
          case Operator.Iteration iteration -> List.of();
        };
    texts.forEach(text -> prepared.put(text, session.prepare(text.sql())));
  }

  /// Returns rows that can be read repeatedly. Series and recursions are computed only as far as
  /// they are read.
  Supplier<Stream<List<Value>>> compute(List<Value> arguments) {
    return switch (operator.rows()) {
      case Operator.Apply apply -> kept(run(apply.query(), arguments))::stream;
      case Operator.Step step -> kept(run(step.query(), arguments))::stream;
      case Operator.Iteration iteration -> previous::stream;
      case Operator.Recursion recursion -> new Recursion(recursion, arguments)::rows;
      case Operator.Expansion expansion -> {
        List<Value> values = run(expansion.arguments(), arguments).getFirst();
        yield () -> sideBySide(expansion.calls(), values);
      }
    };
  }

  private List<List<Value>> run(H2Text text, List<Value> arguments) {
    Prepared statement = Objects.requireNonNull(prepared.get(text));
    for (var parameter : statement.getParameters()) {
      int number = text.parameters().get(parameter.getIndex());
      parameter.setValue(number < 0 ? arguments.get(-1 - number) : host.parameter(number));
    }
    host.correct(statement);
    if (!(statement instanceof Query query)) {
      statement.update();
      return List.of();
    }
    query.setNeverLazy(true);
    var rows = new ArrayList<List<Value>>();
    for (ResultInterface result =
            hasOneRow(query) ? host.singleRow(() -> query.query(0)) : query.query(0);
        result.next(); ) {
      rows.add(Arrays.asList(result.currentRow()));
    }
    return rows;
  }

  private static boolean hasOneRow(Query query) {
    return query instanceof Select select
        ? select.getTopTableFilter().getTable() instanceof DualTable
            && select.getTopTableFilter().getJoin() == null
        : query instanceof TableValueConstructor && PlanTree.ROWS.get(query).size() == 1;
  }

  private List<List<Value>> kept(List<List<Value>> rows) {
    if (!operator.hasArguments() && !operator.readsIteration()) {
      host.retain(bytes(rows));
    }
    return rows.stream().map(this::converted).toList();
  }

  private static long bytes(List<List<Value>> rows) {
    return 64L * rows.size()
        + rows.stream().flatMap(List::stream).mapToLong(Value::getMemory).sum();
  }

  private List<Value> converted(List<Value> row) {
    var values = new Value[types.size()];
    Arrays.setAll(values, i -> row.get(i).convertTo(types.get(i), session));
    return Arrays.asList(values);
  }

  /// Pads the shorter sets with NULL, and numbers the rows.
  private Stream<List<Value>> sideBySide(List<Operator.Call> calls, List<Value> arguments) {
    var sets = new ArrayList<Iterator<List<Value>>>();
    int used = 0;
    for (Operator.Call call : calls) {
      sets.add(
          SetFunctions.rows(
              call.function(),
              new Arguments(session, arguments.subList(used, used + call.arguments()))));
      used += call.arguments();
    }
    return Stream.iterate(
            1L, any -> sets.stream().anyMatch(Iterator::hasNext), number -> number + 1)
        .map(
            number -> {
              var row = new ArrayList<Value>();
              for (int i = 0; i < sets.size(); i++) {
                row.addAll(
                    sets.get(i).hasNext()
                        ? sets.get(i).next()
                        : Collections.nCopies(calls.get(i).columns(), ValueNull.INSTANCE));
              }
              row.add(ValueBigint.get(number));
              return converted(row);
            });
  }

  /// One evaluation of a recursive query.
  private final class Recursion {
    private final Operator.Recursion definition;
    private final List<Value> arguments;
    private final List<List<Value>> all = new ArrayList<>();
    private final Set<Value> seen = new TreeSet<>(session);
    private List<List<Value>> newest = List.of();
    private long bytes;

    Recursion(Operator.Recursion definition, List<Value> arguments) {
      this.definition = definition;
      this.arguments = arguments;
      add(definition.seed());
    }

    Stream<List<Value>> rows() {
      return Stream.iterate(0, this::reaches, index -> index + 1).map(all::get);
    }

    private boolean reaches(int index) {
      if (index == all.size() && !newest.isEmpty()) {
        session.checkCanceled();
        OperatorRows iteration = Objects.requireNonNull(siblings.get(definition.previous())).rows();
        iteration.previous = newest;
        try {
          add(definition.step());
        } finally {
          iteration.previous = List.of();
        }
      }
      return index < all.size();
    }

    private void add(H2Text query) {
      newest =
          kept(run(query, arguments)).stream()
              .filter(row -> !definition.isDistinct() || seen.add(key(row)))
              .toList();
      all.addAll(newest);
      bytes += bytes(newest);
      if (bytes > JoinMemoryBudget.BYTES_MAX) {
        throw outOfMemory();
      }
    }

    private static Value key(List<Value> row) {
      return ValueRow.get(
          row.stream()
              .map(
                  value ->
                      value instanceof ValueJson
                          ? ValueJson.getInternal(JsonFunctions.key(value))
                          : value)
              .toArray(Value[]::new));
    }
  }

  public static DbException outOfMemory() {
    return DbException.fromUser(
        "53200",
        "the rows of a WITH query or a subquery do not fit into memory: select less data, end the recursion, or increase the heap (-Xmx)");
  }
}
