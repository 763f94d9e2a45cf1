/// Runs the production planners on a cluster that is too large to simulate message by message.
///
/// [LargeSimulation] is the entry class. It fails servers, and in each round passes the planners'
/// requests to a `ModelCluster`, which copies replicas at a fixed speed. `StoredMap` writes each
/// new map to the directory's rows, and reads it back as another server would.
package meridian.simulate.large;
