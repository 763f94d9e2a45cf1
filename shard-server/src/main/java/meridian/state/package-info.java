/// What follows from a group's log alone, and is therefore equal on all of its replicas: versions,
/// locks, outcomes, and how far reads are closed. Pure.
package meridian.state;
