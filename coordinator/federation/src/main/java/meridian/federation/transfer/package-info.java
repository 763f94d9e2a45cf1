/// State transfer and repair from peers of which some may lie (rule D3). Pure.
package meridian.federation.transfer;
