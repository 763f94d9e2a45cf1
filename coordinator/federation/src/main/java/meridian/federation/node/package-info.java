/// A federated server: its replicas, their request proxies and a coordinator. Pure.
package meridian.federation.node;
