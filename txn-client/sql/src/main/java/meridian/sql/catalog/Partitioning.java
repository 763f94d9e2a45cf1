package meridian.sql.catalog;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.syntax.PartitionClause;

/// A table's place in a tree of partitions. A table with a key has no rows of its own: each belongs
/// to the partition whose bound admits it.
///
/// @param key present if it is partitioned
/// @param bound present if it is a partition
public record Partitioning(Optional<Key> key, Optional<Bound> bound) {
  public static final Partitioning NONE = new Partitioning(Optional.empty(), Optional.empty());

  /// @param terms stored expressions over the table's columns
  public record Key(PartitionClause.Strategy strategy, List<String> terms) {}

  /// @param parent the number of the partitioned table
  /// @param data the values of a list; the lower and then the upper end of a range; the modulus and
  ///   the remainder of a hash; or nothing for the default partition
  public record Bound(long parent, List<Datum> data) {
    public boolean isDefault() {
      return data.isEmpty();
    }
  }

  /// A value in a bound.
  ///
  /// @param infinity -1 for MINVALUE, 1 for MAXVALUE, and otherwise 0
  /// @param text the value's text form; empty for NULL and the infinities
  public record Datum(int infinity, Optional<String> text) {}

  public Optional<Long> parent() {
    return bound.map(Bound::parent);
  }

  public List<String> terms() {
    return key.map(Key::terms).orElse(List.of());
  }

  public Partitioning with(Optional<Bound> other) {
    return new Partitioning(key, other);
  }

  public Partitioning mapTerms(UnaryOperator<String> change) {
    return new Partitioning(
        key.map(old -> new Key(old.strategy, old.terms.stream().map(change).toList())), bound);
  }

  public Partitioning mapParent(UnaryOperator<Long> change) {
    return with(bound.map(old -> new Bound(change.apply(old.parent), old.data)));
  }

  void write(TupleWriter out) {
    key.ifPresentOrElse(
        one -> DefinitionCodec.writeAll(out.text(one.strategy.name()), one.terms, out::text),
        out::nullValue);
    bound.ifPresentOrElse(
        one ->
            DefinitionCodec.writeAll(
                out.integer(one.parent),
                one.data,
                datum -> {
                  out.integer(datum.infinity);
                  datum.text.ifPresentOrElse(out::text, out::nullValue);
                }),
        out::nullValue);
  }

  static Partitioning read(TupleReader in) {
    return new Partitioning(
        DefinitionCodec.optional(
            in,
            () ->
                new Key(
                    PartitionClause.Strategy.valueOf(in.text()),
                    DefinitionCodec.readAll(in, in::text))),
        DefinitionCodec.optional(
            in,
            () ->
                new Bound(
                    in.integer(),
                    DefinitionCodec.readAll(
                        in,
                        () ->
                            new Datum(
                                (int) in.integer(), DefinitionCodec.optional(in, in::text))))));
  }
}
