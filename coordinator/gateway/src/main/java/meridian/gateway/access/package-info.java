/// What the protocols of a gateway share: logins, cluster connections and memory limits.
package meridian.gateway.access;
