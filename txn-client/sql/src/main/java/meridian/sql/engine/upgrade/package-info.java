/// Translates the SQL that formats 1 to 4 store, which is in H2's dialect. No other package of the
/// engine knows that dialect. [Upgrade] is the entry point.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.upgrade;
