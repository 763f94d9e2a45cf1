/// Carries out schema changes.
///
/// [SchemaChange#of] is a pure function from a statement and a catalog to the next catalog, and to
/// the [RowWork] that makes the stored rows agree with it. [SchemaRunner] stores that catalog and
/// does that work.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.define;
