/// Carries etcd's API over gRPC and JSON. [EtcdPort] listens, and a [Router] on each event loop
/// selects the method. A [UnaryCall] or [StreamCall] reads the requests and runs the handler, and
/// its [ResponseQueue] writes the responses in a [WireFormat]. [Logins] turns tokens and
/// certificates into cluster connections.
package meridian.gateway.etcd.port;
