/// What people type and H2 does not understand, in words that it does: `ON CONFLICT`, `RETURNING`,
/// `AS OF SYSTEM TIME`, `CHECK TABLE`.
///
/// **Internal**: not part of the public API.
package meridian.sql.dialect;
