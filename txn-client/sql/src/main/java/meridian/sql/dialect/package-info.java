/// Reads the statements that have no expressions and that Meridian executes itself, such as GRANT
/// and `CHECK TABLE`, and corrects the stored text of definitions, which is never bound again.
///
/// [Script] splits a text into statements. [Dialect] has the corrections of stored text.
///
/// **Internal**: not part of the public API.
package meridian.sql.dialect;
