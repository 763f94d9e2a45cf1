/// `meridian torture`: workloads against a live cluster while it is being broken, and a verdict.
///
/// **Internal**: not part of the public API.
@org.jspecify.annotations.NullMarked
package meridian.harness.torture;
