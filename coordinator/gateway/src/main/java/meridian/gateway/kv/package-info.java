/// The key-value API of `kv.proto`, served as gRPC, gRPC-Web and JSON on one port. It keeps no
/// state between calls, so any gateway can take the next one. [KeyValueServer] listens,
/// [HttpRequestRouter] selects the method, and [CallExecutor] reads the request. [CallDispatcher]
/// logs in, and runs the call in [NonBlockingCallHandler] on the event loop or in [KeyValueService]
/// on a virtual thread. [Responder] writes the response. [PipelineCall] passes each operation of
/// its stream to the same dispatcher.
///
/// Leases and claims on locks are rows in the cluster ([LeaseCallHandler], [LockCallHandler]). A
/// transaction's state travels with its calls, as [SeenToken], [PendingWrites] and [HoldToken].
///
/// A new call needs its messages in `kv.proto`, a constant in [Rpc] and a case in
/// [KeyValueService]. To offer it in pipelines, add a field with the same number to `Operation` and
/// to `Result`.
package meridian.gateway.kv;
