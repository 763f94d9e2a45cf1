/// The deterministic rules by which leaders build blocks, and followers and auditors check them.
/// Pure.
package meridian.federation.validate;
