/// The only package that knows H2's inner classes, which change between its versions: the pinned
/// one is taken for another only when every test here passes.
///
/// H2 parses, plans, joins, sorts and checks. It has no rows: its tables ([KvTable]) and their
/// indexes ([KvIndex]) read and write keys of the store, through the [Run] that the statement is
/// in.
///
/// **Internal**: not part of the public API.
package meridian.sql.h2;
