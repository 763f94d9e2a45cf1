/// The key-value API of `kv.proto`, served as gRPC, gRPC-Web and JSON on one port. It keeps no
/// state between calls, so any gateway can take the next one.
package meridian.kv;
