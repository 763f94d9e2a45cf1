/// The members of a federation, their keys and rights, and the quorums that they form. Pure.
package meridian.federation.membership;
