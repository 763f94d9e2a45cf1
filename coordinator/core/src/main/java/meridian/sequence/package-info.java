/// Puts programs that want the same keys into one order (rules Q1 and Q8): who waits, and which go
/// together as one transaction. Pure.
package meridian.sequence;
