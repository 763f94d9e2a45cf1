/// PostgreSQL's functions that H2 lacks, as operations on H2's values.
///
/// Start at [Library], which H2 calls with a function's name. The binder has already chosen the
/// function and converted its arguments, and casts its result. [SetFunctions] has those that return
/// rows.
package meridian.sql.h2.function;
