/// Who a process is, and whom it trusts: the certificates that clients and servers show each other.
///
/// **Internal**, except [TlsFiles]: not part of the public API.
@org.jspecify.annotations.NullMarked
package meridian.tls;
