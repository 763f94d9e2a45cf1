/// Internal: support for client streams over gRPC.
@org.jspecify.annotations.NullMarked
package meridian.client.grpc;
