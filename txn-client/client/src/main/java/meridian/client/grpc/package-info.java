/// The streams of a client over gRPC.
///
/// **Internal**: not part of the public API.
@org.jspecify.annotations.NullMarked
package meridian.client.grpc;
