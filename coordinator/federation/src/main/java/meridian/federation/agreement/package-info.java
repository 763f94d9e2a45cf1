/// PBFT for one shard: orders blocks whose entries it does not interpret. Pure.
package meridian.federation.agreement;
