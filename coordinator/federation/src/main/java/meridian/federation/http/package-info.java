/// The HTTP API of a federated server. [FederationRoutes] serves it.
package meridian.federation.http;
