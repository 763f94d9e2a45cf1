package meridian.paxos;

import meridian.model.Message;

/// Messages between servers that concern all their groups.
public sealed interface ServerMessage extends Message {
  /// The sender's load, for nearby servers (rule B9). Only a server that accepts leaders sends it.
  ///
  /// @param leaders the number of shards that it leads
  /// @param requests the recent requests to those shards
  /// @param loopPercent the CPU time of its event loop, in percent of one core
  /// @param idlePercent the idle CPU time of its machine, in percent of one core
  /// @param keepsSpread whether it has shed leaders, and the load has not fallen since
  record ServerLoad(
      int leaders, long requests, int loopPercent, int idlePercent, boolean keepsSpread)
      implements ServerMessage {
    @Override
    public boolean waitsForDisk() {
      return false;
    }
  }
}
