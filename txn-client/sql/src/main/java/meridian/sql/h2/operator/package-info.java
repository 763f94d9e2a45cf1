/// Presents the operators that H2 lacks to it as tables, and bounds their memory. The entry class
/// is [OperatorTable].
package meridian.sql.h2.operator;
