/// Adapters from [meridian.client.ClientListener] to Micrometer and OpenTelemetry. The application
/// provides the library of the adapter that it uses.
@org.jspecify.annotations.NullMarked
package meridian.client.telemetry;
