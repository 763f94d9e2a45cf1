/// Gives a parsed statement PostgreSQL's meaning: resolves its names, infers its types, and makes
/// every conversion explicit. Start at [Binder].
///
/// The rules of "Type Conversion" in PostgreSQL's manual are written once: [Overloads] chooses a
/// function or an operator, [Polymorphism] determines its actual types, and [Coercions] converts
/// values. [ScalarBinder] binds expressions and [QueryBinder] queries, each within a [Scope].
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.bind;
