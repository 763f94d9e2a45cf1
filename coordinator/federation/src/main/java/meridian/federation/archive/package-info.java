/// Stores old blocks as compact segments, whole or dispersed among the replicas (rule T4).
package meridian.federation.archive;
