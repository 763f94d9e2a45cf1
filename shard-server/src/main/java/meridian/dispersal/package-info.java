/// Sends ledger segments as Reed-Solomon shares: the delayed replication of Hellings and Sadoghi,
/// ICDT 2020. Pure.
package meridian.dispersal;
