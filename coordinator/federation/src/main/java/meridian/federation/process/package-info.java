/// Runs a server of a federation as a process: see [FederatedProcess].
package meridian.federation.process;
