/// The revisions of etcd's API: unique numbers for commits, in real-time order, without a sequencer
/// (rules K20 to K27). The entry class is `RevisionedSession`, of which a connection has one.
/// `SpaceOpener` gives it the `Mark` and the `Lanes` of the cluster's current epoch, and a
/// `RevisionedCall` runs one request with them. Waiting requests share each of the `Rounds`.
///
/// **Internal**: not part of the public API.
///
/// Pure: no clock, thread, socket or file.
package meridian.revision;
