/// Runs INSERT, UPDATE, DELETE and MERGE.
///
/// Rows change one at a time and in PostgreSQL's order of steps, so that triggers and constraints
/// see what they would see there. The keys that a batch of rows will need are read ahead together,
/// so that the number of round trips does not grow with each row.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.change;
