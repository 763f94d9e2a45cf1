/// What the blocks of a federation contain: requests, receipts and verdicts. Pure.
package meridian.federation.entry;
