package meridian.commit;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.log.Ballot;
import meridian.log.Command;
import meridian.log.Decision;
import meridian.model.ChangeCursor;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.WatchSpec;
import meridian.txn.Reading;

/// What a coordinator, or another participant, asks of a shard.
public sealed interface ParticipantMessage extends Message {
  ShardId shard();

  /// Who asks for a decision may have made somebody promise not to take part.
  @Override
  default boolean waitsForDisk() {
    return switch (this) {
      case QueryOrFence m -> true;
      case PrepareTxn m -> false;
      case Decided m -> false;
      case StatusReport m -> false;
      case ReadRequest m -> false;
      case LoadReport m -> false;
      case PinLeader m -> false;
      case WhoLeads m -> false;
      case KeepPast m -> false;
      case ChangesRequest m -> false;
      case CloseWanted m -> false;
      case Resolved m -> false;
      case MapRequest m -> false;
      case CopyKeys m -> false;
      case KeysMigrated m -> false;
      case TargetReply m -> false;
    };
  }

  /// Asks for the shard's vote, or for a member's on the fast path. Sent again, it is the same
  /// question (rule C5).
  ///
  /// @param fast whether the members of the electorate are asked too, so that a transaction of this
  ///   shard alone had better be prepared than be done in one phase
  record PrepareTxn(TxnPart part, boolean fast) implements ParticipantMessage {
    /// Asks the leader alone.
    public PrepareTxn(TxnPart part) {
      this(part, false);
    }

    @Override
    public ShardId shard() {
      return part.shard();
    }
  }

  /// Tells how a transaction ended (rule C4). Only an active leader logs it.
  record Decided(ShardId shard, TxnId txn, Decision decision) implements ParticipantMessage {}

  /// Asks how a shard voted, and has it refuse if it has not voted yet (rule R1).
  ///
  /// @param asker the shard that wants to know, or shard -1 for a coordinator; the shard itself
  ///   where a member of its electorate reports a tentative vote that nothing has become of (rule
  ///   E5)
  /// @param migrations how many the asker knows of (rule H7)
  /// @param lastMigration the last of those, from a coordinator (rule N11); earlier releases omit
  ///   it
  record QueryOrFence(
      ShardId shard,
      TxnId txn,
      List<ShardId> participants,
      ShardId asker,
      int migrations,
      Optional<Migrations.Made> lastMigration)
      implements ParticipantMessage {
    public QueryOrFence {
      participants = List.copyOf(participants);
    }

    public QueryOrFence(
        ShardId shard, TxnId txn, List<ShardId> participants, ShardId asker, int migrations) {
      this(shard, txn, participants, asker, migrations, Optional.empty());
    }

    /// Of an asker that knows of no migration, or need not.
    public QueryOrFence(ShardId shard, TxnId txn, List<ShardId> participants, ShardId asker) {
      this(shard, txn, participants, asker, 0);
    }
  }

  /// Answers QueryOrFence to another participant; `from` is the shard that speaks.
  record StatusReport(ShardId shard, ShardId from, TxnId txn, TxnStatus status)
      implements ParticipantMessage {}

  /// Reads ranges of one shard, all as of one slot.
  ///
  /// @param at as of this timestamp; zero for the newest that is applied
  /// @param witnessed whether the coordinator asks followers itself if they have promised a later
  ///   ballot than the leader's, so that the leader need not; of strong reads
  record ReadRequest(
      ShardId shard,
      int generation,
      long id,
      List<Reading.Range> ranges,
      Reading.Mode mode,
      Timestamp at,
      boolean witnessed)
      implements ParticipantMessage {
    public ReadRequest {
      ranges = List.copyOf(ranges);
    }

    /// Reads the newest.
    public ReadRequest(
        ShardId shard, int generation, long id, List<Reading.Range> ranges, Reading.Mode mode) {
      this(shard, generation, id, ranges, mode, Timestamp.ZERO, false);
    }

    /// Whether it is as of a timestamp.
    public boolean isSnapshot() {
      return at.isAfter(Timestamp.ZERO);
    }
  }

  /// A coordinator tells the leader what it has asked the shard for since it last did, so that the
  /// leader can be where its load is.
  ///
  /// @param requests for votes, and reads at the leader
  /// @param roundTripMicros from the coordinator to each replica that it knows the distance of
  record LoadReport(ShardId shard, long requests, SortedMap<NodeId, Long> roundTripMicros)
      implements ParticipantMessage {
    public LoadReport {
      roundTripMicros = Collections.unmodifiableSortedMap(new TreeMap<>(roundTripMicros));
    }
  }

  /// An operator wants a replica to lead, whatever the load; NONE: the load decides again. Told to
  /// every replica.
  record PinLeader(ShardId shard, NodeId leader) implements ParticipantMessage {}

  /// Asks which ballot a replica has promised, for a read that its leader serves (rule S6).
  record WhoLeads(ShardId shard, long id) implements ParticipantMessage {}

  /// Somebody reads as of a timestamp, and nobody whom this coordinator knows of reads as of an
  /// earlier one: what there was then is to be kept for a while, by all shards of a server.
  ///
  /// @param shard the directory, for all
  record KeepPast(ShardId shard, Timestamp at) implements ParticipantMessage {}

  /// Asks any replica for the changes after a cursor.
  ///
  /// @param id the same for all requests of one subscription; each replaces the previous one
  /// @param until answer even without changes once this timestamp is resolved
  /// @param waitMicros answer after this time in any case
  record ChangesRequest(
      ShardId shard,
      long id,
      WatchSpec spec,
      ChangeCursor after,
      Timestamp until,
      long waitMicros,
      int bytesMax)
      implements ParticipantMessage {
    /// A request for no bytes only keeps an existing subscription alive, and gets no page.
    public static ChangesRequest keepAlive(
        ShardId shard, long id, WatchSpec spec, ChangeCursor after) {
      return new ChangesRequest(shard, id, spec, after, Timestamp.MAX, 0, 0);
    }

    public boolean isKeepAlive() {
      return bytesMax == 0;
    }
  }

  /// A replica tells its leader that a range is watched (rule W8).
  ///
  /// @param at a timestamp to close soon, or zero
  record CloseWanted(ShardId shard, KeyRange range, Timestamp at) implements ParticipantMessage {}

  /// Another shard says that all its transactions that began up to here are settled (rule G3).
  ///
  /// @param shard `EVERY` for all other shards of a server
  /// @param closed up to which timestamp it has settled all that it commits (rule Q4)
  record Resolved(ShardId shard, ShardId from, Timestamp through, Timestamp closed)
      implements ParticipantMessage {
    /// Servers that cannot split shards do not know it.
    public static final ShardId EVERY = new ShardId(Integer.MAX_VALUE);
  }

  /// Asks any replica of the directory for the shard map.
  record MapRequest(ShardId shard, long id) implements ParticipantMessage {}

  /// What the leader of a shard that cedes keys asks of the target's.
  sealed interface ToTarget extends ParticipantMessage {
    /// The shard that cedes.
    ShardId from();

    /// What the reply repeats.
    long id();

    /// The ballot that the sender leads (rule N23). Earlier releases omit it.
    Optional<Ballot> ballot();
  }

  /// Some versions of the keys that the target is to get.
  ///
  /// @param migrations how many were made before this one
  record CopyKeys(
      ShardId shard,
      ShardId from,
      long id,
      int migrations,
      Command.Import piece,
      Optional<Ballot> ballot)
      implements ToTarget {
    public CopyKeys(ShardId shard, ShardId from, long id, int migrations, Command.Import piece) {
      this(shard, from, id, migrations, piece, Optional.empty());
    }
  }

  /// The migration is chosen: the keys are the target's.
  ///
  /// @param floor nobody has read or written them at a later timestamp (rule H5)
  record KeysMigrated(
      ShardId shard, ShardId from, long id, ShardMap map, Timestamp floor, Optional<Ballot> ballot)
      implements ToTarget {
    public KeysMigrated(ShardId shard, ShardId from, long id, ShardMap map, Timestamp floor) {
      this(shard, from, id, map, floor, Optional.empty());
    }
  }

  /// The target has applied what it was asked to, or this replica cannot log that now.
  ///
  /// @param leader whom to ask next
  record TargetReply(ShardId shard, long id, boolean isDone, NodeId leader)
      implements ParticipantMessage {}
}
