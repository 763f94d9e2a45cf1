package meridian.sql.engine.explain;

import static meridian.sql.syntax.Identifiers.quoteIdent;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.sql.engine.exec.RowCounts;
import meridian.sql.engine.plan.Estimates;
import meridian.sql.engine.plan.Indexes;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.Change;
import meridian.sql.engine.tree.ChangeableTable;
import meridian.sql.engine.tree.Command;
import meridian.sql.engine.tree.JoinMethod;
import meridian.sql.engine.tree.NamedQuery;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Context;

/// Writes the operators of a plan as a tree, with PostgreSQL's names and layout where they apply.
public final class PlanText {
  private static final String ARROW = "->  ";
  private static final String STEP = "  ";

  private final Terms terms;
  private final boolean showsEstimates;
  private final Optional<RowCounts> counts;
  private final List<String> lines = new ArrayList<>();
  private final Map<NamedQuery, Integer> shared = new HashMap<>();
  private final Set<Scalar.Subquery> written = new HashSet<>();

  private PlanText(Terms terms, boolean showsEstimates, Optional<RowCounts> counts) {
    this.terms = terms;
    this.showsEstimates = showsEstimates;
    this.counts = counts;
  }

  /// @param counts those of a finished run, if there was one
  public static List<String> of(
      Command plan, boolean showsEstimates, Optional<RowCounts> counts, Context context) {
    var text = new PlanText(new Terms(plan, context), showsEstimates, counts);
    switch (plan.main()) {
      case Command.Query query -> text.write(query.rows(), "");
      case Command.Write write -> text.write(write.change(), "");
    }
    for (Change change : plan.changes().values()) {
      text.lines.add(STEP + "CTE");
      text.write(change, STEP + STEP + ARROW);
    }
    // All changes of a statement share one queue of checks and triggers.
    counts.ifPresent(all -> text.write(all.ofChanges(), STEP + "Constraints and Triggers: "));
    return text.lines;
  }

  private void write(Change change, String margin) {
    lines.add(
        margin
            + capitalized(change.command())
            + " on "
            + quoteIdent(change.table().rowType().name()));
    write(change.source(), below(margin) + ARROW);
  }

  /// As in PostgreSQL, projections and filters are parts of the operator below them.
  private void write(Relation top, String margin) {
    var parts = new ArrayList<>(List.of(top));
    while (parts.getLast() instanceof Relation.Project
        || parts.getLast() instanceof Relation.Filter
        || parts.getLast() instanceof Relation.TextOrder) {
      parts.add(inputs(parts.getLast()).getFirst());
    }
    Relation operator = parts.getLast();
    String inner = below(margin);
    boolean isKnown =
        operator instanceof Relation.Shared(_, var known) && shared.containsKey(known);
    lines.add(margin + title(operator) + figures(top));
    details(operator).forEach(line -> lines.add(inner + line));
    for (Relation part : parts.reversed()) {
      if (part instanceof Relation.Filter(var input, var condition)) {
        lines.add(inner + "Filter: " + terms.of(condition));
        counts
            .map(all -> all.of(input).rows() - all.of(part).rows())
            .filter(removed -> removed > 0)
            .ifPresent(removed -> lines.add(inner + "Rows Removed by Filter: " + removed));
      }
    }
    counts.ifPresent(
        all ->
            write(
                parts.stream()
                    .map(part -> all.of(part).usage())
                    .reduce(RowCounts.Usage.NONE, RowCounts.Usage::plus),
                inner + "Used: "));
    if (operator instanceof Relation.Shared(_, var query) && !isKnown) {
      write(query.rows(), inner + ARROW);
    }
    inputs(operator).stream()
        .filter(input -> operator instanceof Relation.Append || !input.equals(Relation.Values.UNIT))
        .forEach(input -> write(input, inner + ARROW));
    parts
        .reversed()
        .forEach(part -> part.forEach(_ -> {}, scalar -> writeSubqueries(scalar, inner)));
  }

  private void write(RowCounts.Usage usage, String start) {
    var figures = new ArrayList<String>();
    if (usage.requests() > 0) {
      figures.add("requests=%s keys=%s".formatted(usage.requests(), usage.keys()));
    }
    if (usage.spilledBytes() > 0) {
      figures.add("spilled=%skB".formatted(Math.ceilDiv(usage.spilledBytes(), 1024)));
    }
    if (!figures.isEmpty()) {
      lines.add(start + String.join(" ", figures));
    }
  }

  private void writeSubqueries(Scalar scalar, String margin) {
    if (scalar instanceof Scalar.Subquery query && written.add(query)) {
      lines.add(margin + terms.label(query));
      write(query.rows(), margin + STEP + ARROW);
    }
    scalar.operands().forEach(operand -> writeSubqueries(operand, margin));
  }

  private String figures(Relation top) {
    String estimate = showsEstimates ? " (rows=" + Math.round(Estimates.rows(top)) + ")" : "";
    String actual =
        counts
            .map(all -> all.of(top))
            .map(
                count ->
                    count.runs() == 0
                        ? " (never executed)"
                        : " (actual rows=%s loops=%s)".formatted(count.rows(), count.runs()))
            .orElse("");
    return (showsEstimates ? " " : "") + estimate + actual;
  }

  private String title(Relation operator) {
    return switch (operator) {
      case Relation.Scan scan -> title(scan);
      case Relation.Values(var columns, var rows) ->
          columns.isEmpty() || rows.isEmpty() ? "Result" : "Values Scan";
      case Relation.Project _, Relation.Filter _, Relation.TextOrder _ -> "Result";
      case Relation.Expand expand ->
          expand.input().equals(Relation.Values.UNIT) ? "Function Scan" : "ProjectSet";
      case Relation.Join join -> title(join);
      case Relation.Aggregate aggregate ->
          aggregate.keys().isEmpty() ? "Aggregate" : "HashAggregate";
      case Relation.Window _ -> "WindowAgg";
      case Relation.Sort _ -> "Sort";
      case Relation.IncrementalSort _ -> "Incremental Sort";
      case Relation.Batch _ -> "Batch";
      case Relation.Distinct _ -> "Unique";
      case Relation.Limit _ -> "Limit";
      case Relation.Lock _ -> "LockRows";
      case Relation.Append _ -> "Append";
      case Relation.Match match ->
          "HashSetOp "
              + (match.isExcept() ? "Except" : "Intersect")
              + (match.isAll() ? " All" : "");
      case Relation.Returned _ -> "CTE Scan";
      case Relation.Shared(_, var query) ->
          "CTE Scan " + shared.computeIfAbsent(query, _ -> shared.size() + 1);
      case Relation.Recursion _ -> "Recursive Union";
      case Relation.PreviousRound _ -> "WorkTable Scan";
    };
  }

  private String title(Relation.Scan scan) {
    Access access = scan.access();
    String table = quoteIdent(scan.table().rowType().name());
    String source =
        " on " + table + (terms.label(scan).equals(table) ? "" : " " + terms.label(scan));
    return isSequential(scan)
        ? "Seq Scan" + source
        : (scan.table().isCoveredBy(access.index(), scan.positions())
                ? "Index Only Scan"
                : "Index Scan")
            + (access.isReversed() ? " Backward" : "")
            + " using "
            + quoteIdent(indexName(scan))
            + source;
  }

  private static boolean isSequential(Relation.Scan scan) {
    Access all = Access.all(scan.table().indexes().getFirst());
    return scan.access().equals(all) || scan.access().equals(all.homeFirst());
  }

  private static String indexName(Relation.Scan scan) {
    String stored = scan.access().index().name();
    return scan.table() instanceof ChangeableTable table
        ? table.description().definition().indexes().stream()
            .filter(index -> index.name().equals(stored))
            .map(table.description()::shownName)
            .findFirst()
            .orElse(stored)
        : stored;
  }

  private static String title(Relation.Join join) {
    boolean isInner = join.kind() == Relation.Join.Kind.INNER;
    String kind = (isInner ? "" : " " + capitalized(join.kind().name())) + " Join";
    return switch (join.method()) {
      case JoinMethod.Loop _ -> "Nested Loop" + (isInner ? "" : kind);
      case JoinMethod.Hash hash -> (hash.isLookup() ? "Lookup" : "Hash") + kind;
    };
  }

  private List<String> details(Relation operator) {
    var details = new ArrayList<String>();
    switch (operator) {
      case Relation.Scan scan -> {
        if (!scan.access().isWhole()) {
          details.add("Index Cond: " + searches(scan));
        }
        if (scan.access().isHomeFirst()) {
          details.add("Tablespaces: home first");
        }
      }
      case Relation.Values(_, var rows) when rows.isEmpty() ->
          details.add("One-Time Filter: false");
      case Relation.Expand expand -> details.add("Function Call: " + values(expand.calls()));
      case Relation.Join join -> {
        if (join.method() instanceof JoinMethod.Hash(var left, var right, boolean isLookup)
            && !isLookup) {
          details.add("Hash Cond: (%s) = (%s)".formatted(terms.of(left), terms.of(right)));
        }
        if (!join.condition().equals(Scalar.Constant.TRUE)) {
          details.add("Join Filter: " + terms.of(join.condition()));
        }
      }
      case Relation.Aggregate aggregate when !aggregate.keys().isEmpty() ->
          details.add("Group Key: " + values(aggregate.keys()));
      case Relation.Sort(_, var order) -> details.add("Sort Key: " + order(order));
      case Relation.IncrementalSort(_, var order, int presorted) -> {
        details.add("Sort Key: " + order(order));
        details.add("Presorted Key: " + order(order.subList(0, presorted)));
      }
      case Relation.Batch(_, var arrays) -> details.add("Batch Key: " + values(arrays));
      case Relation.Distinct(_, var keys) -> details.add("Group Key: " + terms.of(keys));
      default -> {}
    }
    return details;
  }

  private String searches(Relation.Scan scan) {
    List<Scalar> keys = Indexes.keys(scan, scan.access().index());
    return scan.access().searches().stream()
        .map(search -> search(keys, search))
        .collect(Collectors.joining(" OR "));
  }

  private String search(List<Scalar> keys, Access.Search search) {
    var tests = new ArrayList<String>();
    for (Access.Key key : search.prefix()) {
      tests.add(
          terms.of(keys.get(tests.size()))
              + switch (key.kind()) {
                case EQUAL -> " = " + terms.of(key.value());
                case NULL -> " IS NULL";
                case ANY, EACH -> " = ANY (" + terms.of(key.value()) + ")";
              });
    }
    int next = tests.size();
    search.low().ifPresent(end -> tests.add(bound(keys.get(next), ">", end)));
    search.high().ifPresent(end -> tests.add(bound(keys.get(next), "<", end)));
    return tests.stream().distinct().collect(Collectors.joining(" AND ", "(", ")"));
  }

  private String bound(Scalar key, String side, Access.End end) {
    String operator =
        switch (end.kind()) {
          case INCLUSIVE -> side + "=";
          case EXCLUSIVE -> side;
          case PATTERN -> "LIKE";
        };
    return terms.of(key) + " " + operator + " " + terms.of(end.value());
  }

  private String order(List<Relation.Order> order) {
    return order.stream()
        .map(
            one ->
                terms.of(one.key())
                    + (one.isDescending() ? " DESC" : "")
                    + (one.hasNullsFirst() == one.isDescending()
                        ? ""
                        : one.hasNullsFirst() ? " NULLS FIRST" : " NULLS LAST"))
        .collect(Collectors.joining(", "));
  }

  private String values(List<Relation.Definition> definitions) {
    return terms.of(definitions.stream().map(Relation.Definition::value).toList());
  }

  private static List<Relation> inputs(Relation operator) {
    var inputs = new ArrayList<Relation>();
    operator.forEach(inputs::add, _ -> {});
    return inputs;
  }

  private static String below(String margin) {
    return " ".repeat(margin.length()) + STEP;
  }

  private static String capitalized(String word) {
    return word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT);
  }
}
