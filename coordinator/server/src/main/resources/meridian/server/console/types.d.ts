// The parts of the records in meridian.admin that the console reads.

type Counts = Record<string, number>;
type Bucket = { fromMicros: number; toMicros: number; count: number };
type Problem = { severity: string; summary: string; remedy: string };
type Peer = { node: string; region: string; connected: boolean; roundTripMicros?: number };
type LockWait = { key: string; transaction: string; user: string; holder?: string; waitedMicros: number };
type KeyLoad = { key: string; accesses: number; conflicts: number };
type Step = { name: string; node: string; region: string; startMicros: number; durationMicros: number };
type Rows = { columns: string[]; rows: (string | null)[][]; isTruncated: boolean };
type Bytes = { hex: string; text?: string; size: number };
type KeyItem = { key: string; value: Bytes; position: string };
type KeyPage = { items: KeyItem[]; next?: string };
type Readable = { prefixes: string[]; tables: Record<string, string> };

interface Sample {
  endMillis: number;
  millis: number;
  commits: number;
  shardCommits: number;
  fastCommits: number;
  reads: number;
  unknownOutcomes: number;
  aborts: Counts;
  commitLatency: Bucket[];
  readLatency: Bucket[];
  syncs: number;
  syncMicros: number;
  load: Counts;
}

interface SlowTransaction {
  kind: string;
  outcome: string;
  startedMillis: number;
  durationMicros: number;
  keys: string[];
  timeline: Step[];
}

interface Resources {
  diskFreeBytes?: number;
  diskBytes?: number;
  cpuPercent: number;
  cores: number;
  residentBytes?: number;
  heapBytes: number;
  heapBytesMax: number;
}

interface StateStorage {
  fileBytes: number;
  runs: number;
  scrubbedBytes: number;
  scrubPasses: number;
  damagedRanges: number;
  repairs?: number;
  encrypted: boolean;
}

interface SqlSession {
  pid: number;
  stateMillis: number;
  state: string;
  user: string;
  client: string;
  gateway: string;
  query: string;
}

interface SqlStatement {
  user: string;
  query: string;
  calls: number;
  errors: number;
  rows: number;
  totalMicros: number;
  maxMicros: number;
  wideAreaRoundTrips: number;
}

interface TableInfo {
  name: string;
  columns: string[];
  indexes: string[];
  placement: string;
  shards: string[];
  bytes: Counts;
  partial: boolean;
}

interface Server {
  node: string;
  region: string;
  state: string;
  up: boolean;
  silent?: boolean;
  report?: {
    version: string;
    health: { fit: boolean; trouble?: string };
    resources?: Resources;
    storage?: StateStorage;
    stats: {
      uptimeMillis: number;
      peers: Peer[];
      hotKeys: KeyLoad[];
      lockWaits: LockWait[];
      slowTransactions: SlowTransaction[];
    };
    recent?: Sample;
    history: Sample[];
  };
}

interface Shard {
  shard: string;
  keys: string;
  members: string[];
  leader?: string;
  lag: Counts;
  bytes: number;
  load: number;
  changes: string[];
  leaderless?: boolean;
}

interface Status {
  cluster: string;
  atMillis: number;
  verdict: string;
  problems: Problem[];
  servers: Server[];
  shards: Shard[];
  backups?: { feed: string; restorableMillis: number; ageMillis: number; expiresMillis: number }[];
}

/** The samples of all servers that end at one time. */
type Interval = { endMillis: number; samples: Sample[] };

type Page = (status: Status, intervals: Interval[]) => void | Promise<void>;
