/// Addresses of servers as people write them.
///
/// **Internal**: not part of the public API.
@org.jspecify.annotations.NullMarked
package meridian.net;
