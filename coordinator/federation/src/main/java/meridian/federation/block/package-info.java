/// The blocks of a federation, and the certificates and evidence that can be checked offline. Pure.
package meridian.federation.block;
