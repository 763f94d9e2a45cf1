/// Verifies a federation's chains, proofs and evidence, trusting only its first configuration.
package meridian.federation.audit;
