/// The conformance suite of the Python, Go and TypeScript clients. `Installation` builds and
/// installs their packages, and a `Driver` operates each client. `ClientProtocolIT` runs them
/// against scripted responses, and `ClientConformanceIT` against a cluster with faults.
@org.jspecify.annotations.NullMarked
package meridian.conformance;
