/// etcd's v3 API on a sharded cluster. [EtcdServer] joins the port (`port`) to the services
/// ([EtcdServices]), which know their callers only through `call`.
///
/// A new method needs its definition in the `.proto` files under `etcd/`, and a handler that its
/// service registers in [meridian.gateway.etcd.call.Methods].
package meridian.gateway.etcd;
