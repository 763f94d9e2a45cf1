/// PostgreSQL's data types. Each [Type] reads, writes, compares and stores its values, which are
/// plain immutable Java objects. SQL's NULL is Java's `null`, and never reaches a type.
///
/// [SqlState] makes errors, and a [Context] supplies what a value can depend on, such as the time
/// zone.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.types;
