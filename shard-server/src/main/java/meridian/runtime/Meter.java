package meridian.runtime;

/// What a running node counts, from its start on.
public enum Meter {
  /// Turns of the driver: everything that had arrived was stepped, and `finish` was called.
  TURNS,
  /// Inputs stepped.
  INPUTS,
  /// Messages that the node sent to itself.
  MESSAGES_TO_SELF,

  /// Durable commits of the log.
  SYNCS,
  /// Writes in them.
  LOG_WRITES,
  /// Records that they added: entries, and votes on the fast path.
  LOG_RECORDS,
  /// About how many bytes of log entries they held.
  LOG_BYTES,
  /// Commits that found no room and were tried again.
  SYNCS_WITHOUT_SPACE,
  /// Flushes of the state store.
  FLUSHES,

  /// To other nodes and to clients.
  MESSAGES_SENT,
  MESSAGES_RECEIVED,
  FRAMES_SENT,
  FRAMES_RECEIVED,
  /// Bytes of frames, before gRPC and HTTP/2 wrap them.
  BYTES_SENT,
  BYTES_RECEIVED,

  /// Messages for somebody to whom no stream is open.
  DROPPED_NO_ROUTE,
  /// Messages for somebody who does not keep up.
  DROPPED_QUEUE_FULL,
  /// Messages larger than any may be.
  DROPPED_TOO_LARGE,
  /// Messages lost to a partition that somebody asked for.
  DROPPED_PARTITIONED,
  /// Messages from other nodes that came while too much was waiting here.
  DROPPED_INBOX_FULL,

  /// Frames that could not be read; each cost its sender the stream.
  BAD_FRAMES,
  /// Streams refused because the two do not belong together.
  STREAMS_REFUSED,
  /// Connections refused for their certificate, for lack of TLS, or to keep a limit of the port.
  CONNECTIONS_REFUSED,
  /// Streams opened, by either side.
  STREAMS_OPENED,
  /// Clients that lost their stream because they did not take their answers.
  CLIENTS_GIVEN_UP,

  /// Transactions that the node's coordinator has committed.
  COMMITS,
  /// Those of which every participant was proven on the fast path.
  COMMITS_FAST,

  /// Programs that the node's coordinator has run.
  PROGRAMS,
  /// Those that waited there for others, which wanted the same keys.
  PROGRAMS_WAITED,
  /// Programs that another server was asked to put in order.
  PROGRAMS_HANDED_ON,
  /// Transactions that it sent programs as, each of one or more.
  PROGRAM_BATCHES,
  /// Those that were refused, so that their programs went again.
  PROGRAM_BATCHES_REFUSED,
}
