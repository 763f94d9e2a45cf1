/// The behavior of Byzantine servers in a simulated federation.
package meridian.simulate.byzantine;
