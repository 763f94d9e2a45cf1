package meridian.admin;

/// An entry of the cluster's event log: time, reporting node and description.
public record ClusterEvent(String at, String by, String what) {}
