/// How long commits and reads take between regions, against what distance allows.
package meridian.latency;
