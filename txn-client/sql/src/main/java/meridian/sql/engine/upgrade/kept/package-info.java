/// Operations with the results that releases up to 0.5.0 gave, where those are not PostgreSQL's.
/// The checks, generated columns and indexes of formats 1 to 4 call them, to keep their meaning.
/// Stored rows depend on these results, so they must never change.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.upgrade.kept;
