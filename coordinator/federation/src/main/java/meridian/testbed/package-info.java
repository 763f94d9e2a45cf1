/// Connects federated servers to the disks and the network of the simulation kernel.
package meridian.testbed;
