/// The control plane of a node: it follows the cluster's map, reports to the directory, runs the
/// stewards, and carries out operators' commands. These classes wait for the directory, but they
/// use no clock, thread, file or socket of their own. A [Host] supplies those, so servers and the
/// simulator run the same code.
@org.jspecify.annotations.NullMarked
package meridian.control;
