/// Elements whose bytes are ordered as their values are.
///
/// **Internal**: not part of the public API.
package meridian.sql.codec;
