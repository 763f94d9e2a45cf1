package meridian.gateway.etcd.port;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import dev.meridian.etcd.ElectionProto;
import dev.meridian.etcd.LockProto;
import dev.meridian.etcd.RpcProto;
import io.vertx.grpc.common.GrpcStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.etcd.call.Methods;

/// A method of the `.proto` files.
///
/// @param metric the value of the label `call`
/// @param handler empty if the gateway refuses the method
record Route(MethodDescriptor method, String metric, Optional<Methods.Handler> handler) {
  /// Returns the routes by their paths, both for gRPC and for JSON.
  static Map<String, Route> all(Methods methods) {
    Map<String, Route> routes = new HashMap<>();
    for (FileDescriptor file :
        List.of(
            RpcProto.getDescriptor(), LockProto.getDescriptor(), ElectionProto.getDescriptor())) {
      for (ServiceDescriptor service : file.getServices()) {
        for (MethodDescriptor method : service.getMethods()) {
          String name = method.getName();
          var route =
              new Route(method, "etcd_" + name, methods.find(service.getName() + "/" + name));
          routes.put("/" + service.getFullName() + "/" + name, route);
          for (String path : method.getOptions().getExtension(RpcProto.jsonPath)) {
            routes.put(path, route);
            routes.put(path.replace("/v3/", "/v3beta/"), route);
          }
        }
      }
    }
    return routes;
  }

  /// Names the command that does the job of a method without a handler.
  EtcdException refusal() {
    String name = method.getName();
    String remedy =
        switch (name) {
          case "AuthEnable" -> "use `meridian init-users`";
          case "AuthDisable" -> "a cluster keeps its users; see `meridian admin user`";
          case "Snapshot" -> "use `meridian backup`";
          case "Hash", "HashKV" -> "use `meridian admin verify`";
          case "MoveLeader" -> "each shard has its own leader; use `meridian admin pin-leader`";
          case "Downgrade" -> "see `meridian admin upgrade`";
          case "MemberAdd", "MemberPromote", "MemberUpdate" ->
              "start another `meridian gateway --etcd`, or a `meridian server --join`";
          case "MemberRemove" -> "stop the gateway, or use `meridian admin retire` for a server";
          default ->
              name.startsWith("Role") ? "use `meridian admin role`" : "use `meridian admin user`";
        };
    return new EtcdException(
        GrpcStatus.UNIMPLEMENTED, "Meridian does not implement " + name + ": " + remedy);
  }
}
