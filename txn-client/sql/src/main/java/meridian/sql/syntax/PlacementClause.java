package meridian.sql.syntax;

/// A clause that places a new table.
public sealed interface PlacementClause {
  /// TABLESPACE.
  record InTablespace(String name) implements PlacementClause {}

  /// The option `tablespace_column`.
  record PlaceRows(String column) implements PlacementClause {}

  /// The option `replicated`.
  record Replicate() implements PlacementClause {}
}
