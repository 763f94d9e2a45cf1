/// Rewrites SQL text: it corrects the stored text of definitions, which is never bound again
/// ([Dialect]), and divides an ALTER TABLE into statements that H2 accepts.
///
/// **Internal**: not part of the public API.
package meridian.sql.dialect;
