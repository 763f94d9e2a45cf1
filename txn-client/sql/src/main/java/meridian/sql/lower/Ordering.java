package meridian.sql.lower;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.sql.types.Kind;

/// Lowers the last steps of a SELECT, in PostgreSQL's order: set-returning functions, DISTINCT,
/// ORDER BY, the limit, and calls of `nextval`.
///
/// @param equalityKey maps a value to one whose equality H2 decides correctly
/// @param sortKey maps a value to one that H2 sorts correctly
public record Ordering(
    Lowering lowering,
    SelectBlock block,
    UnaryOperator<Typed> equalityKey,
    UnaryOperator<Typed> sortKey) {
  /// Joins the rows, after any grouping and window functions, with those of set-returning
  /// functions.
  public void expand(List<Lowering.SetCall> calls, Source source) {
    Sql arguments = Sql.join("", calls.stream().map(Lowering.SetCall::arguments).toList());
    List<Typed> keys =
        Stream.concat(
                block.distinctOn.stream(), block.order.stream().map(SelectBlock.SortKey::value))
            .toList();
    // PostgreSQL expands the sets after a sort that does not need them, and so after DISTINCT ON.
    boolean choosesRowsFirst =
        !block.distinctOn.isEmpty()
            && !block.order.isEmpty()
            && Sql.join("", keys).freeColumns().stream()
                .noneMatch(column -> column.source().equals(source));
    if (!choosesRowsFirst
        && !block.isGrouped()
        && !block.outputs().has(Sql.Trait.WINDOW)
        && !arguments.has(Sql.Trait.AGGREGATE)
        && !arguments.has(Sql.Trait.WINDOW)) {
      block.read(lowering.expand(calls, source));
      return;
    }
    var inner = new InnerQuery(lowering);
    SelectBlock input =
        choosesRowsFirst ? splitAtDistinct(inner, keys) : split(inner, value -> false);
    var outer = new ArrayList<Lowering.SetCall>();
    for (Lowering.SetCall call : calls) {
      List<Typed> selected = call.arguments().stream().map(inner::select).toList();
      outer.add(new Lowering.SetCall(call.function(), selected, call.columns()));
    }
    input.fields.addAll(inner.fields());
    block.read(inner.table(new Ordering(lowering, input, equalityKey, sortKey).finish()));
    block.read(lowering.expand(outer, source));
  }

  private SelectBlock splitAtDistinct(InnerQuery inner, List<Typed> keys) {
    List<Typed> distinctOn = List.copyOf(block.distinctOn);
    List<SelectBlock.SortKey> order = List.copyOf(block.order);
    block.distinctOn.clear();
    SelectBlock input = split(inner, keys::contains);
    input.distinctOn.addAll(distinctOn);
    input.order.addAll(order);
    return input;
  }

  public BoundQuery finish() {
    // H2 would read an integer constant as a position.
    block.order.removeIf(key -> key.value().sql().isConstant() && !isSelected(key.value()));
    if (block.isDistinct
        && block.fields.stream()
            .anyMatch(
                field ->
                    field.type().stored() == Kind.TEXT
                        && !equalityKey.apply(field.value()).equals(field.value()))) {
      block.isDistinct = false; // H2 would compare their texts
      block.distinctOn.addAll(Field.values(block.fields));
    }
    block.distinctOn.replaceAll(equalityKey);
    if (block.isDistinct
        && block.order.stream()
            .anyMatch(
                key ->
                    isSelected(key.value()) && !sortKey.apply(key.value()).equals(key.value()))) {
      separateDistinct();
    }
    block.order.replaceAll(key -> key.with(sortKey.apply(key.value())));
    if (!block.order.isEmpty() || !block.distinctOn.isEmpty()) {
      distinguishLiterals();
    }
    if (!block.distinctOn.isEmpty()
        && block.order.stream()
            .anyMatch(
                key ->
                    !isSelected(key.value())
                        && !(key.value().isColumn() && block.distinctOn.contains(key.value())))) {
      separateDistinct();
    }
    if (block.outputs().has(Sql.Trait.SEQUENCE)
        && !block.order.isEmpty()
        && !block.isDistinct
        && block.distinctOn.isEmpty()
        && block.order.stream().noneMatch(key -> key.value().has(Sql.Trait.SEQUENCE))) {
      sortBeforeNumbering();
    }
    return block.build();
  }

  private boolean isSelected(Typed value) {
    return block.fields.stream().anyMatch(field -> field.value().sql().equals(value.sql()));
  }

  /// Removes duplicates in an inner query, since H2 then sorts only by selected values.
  private void separateDistinct() {
    var inner = new InnerQuery(lowering);
    SelectBlock input = block.detachInput();
    input.isDistinct = block.isDistinct;
    block.isDistinct = false;
    SelectBlock.move(block.distinctOn, input.distinctOn);
    if (!input.isDistinct) {
      input.order.addAll(block.order);
    }
    block.mapValues(inner::select);
    block.read(inner.table(input));
  }

  private void sortBeforeNumbering() {
    var inner = new InnerQuery(lowering);
    List<SelectBlock.SortKey> order = List.copyOf(block.order);
    block.order.clear();
    SelectBlock input = split(inner, value -> !value.has(Sql.Trait.SEQUENCE) && !value.isUnknown());
    input.order.addAll(order);
    input.limit = block.limit;
    block.limit = Sql.empty();
    block.read(inner.table(input));
  }

  /// Moves the input to an inner query, which computes aggregates, windows and the chosen values.
  private SelectBlock split(InnerQuery inner, Predicate<Typed> isInner) {
    SelectBlock input = block.detachInput();
    Set<Source> sources = Sql.join("", input.from).sources();
    block.mapValues(
        value ->
            isInner.test(value)
                ? inner.select(value)
                : value.with(
                    inner.selectParts(
                        value.sql(),
                        sources,
                        node ->
                            node.trait() == Sql.Trait.AGGREGATE
                                || node.trait() == Sql.Trait.WINDOW)));
    return input;
  }

  /// H2 takes expressions that differ only in the case of a literal for the same key.
  private void distinguishLiterals() {
    var variants = new TreeMap<String, List<String>>(String.CASE_INSENSITIVE_ORDER);
    block.mapValues(
        value -> {
          String text = H2Text.of(value.sql()).sql();
          List<String> known = variants.computeIfAbsent(text, any -> new ArrayList<>());
          if (!known.contains(text)) {
            known.add(text);
          }
          int earlier = known.indexOf(text);
          return earlier == 0
              ? value
              : value.wrapped("NULLIF(".repeat(earlier) + "#" + ", NULL)".repeat(earlier));
        });
  }
}
