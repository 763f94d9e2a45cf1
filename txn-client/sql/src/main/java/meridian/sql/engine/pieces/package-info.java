/// Divides a large UPDATE, DELETE or COPY into *pieces*, each of which is one transaction.
///
/// Pieces give up atomicity, so they need `meridian.large_changes` or `meridian.copy`. They never
/// change what a statement means: [Obstacles] keeps a statement whole if a later piece could notice
/// an earlier one.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.pieces;
