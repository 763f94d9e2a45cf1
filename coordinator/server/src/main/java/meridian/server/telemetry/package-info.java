/// Metrics, hot keys, slow transactions and traces, derived from the messages that a node receives
/// and sends. [Telemetry] is the entry point.
///
/// The event loop updates plain counters. Micrometer is loaded by the first [Scrape], and
/// OpenTelemetry only if a collector is configured. Metrics, traces and logs contain no keys. They
/// contain no transaction ids either, because anyone who knows a transaction's id may query its
/// outcome.
@org.jspecify.annotations.NullMarked
package meridian.server.telemetry;
