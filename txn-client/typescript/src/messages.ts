/** The gateway's JSON messages. Bytes are in base64, and 64-bit numbers are strings. */

export type Fields = Record<string, unknown>;

export type WirePart =
  | { text: string }
  | { number: string }
  | { binary: string }
  | { boolean: boolean }
  | { uuid: string };

export interface WireRow {
  binaryKey: string;
  tupleKey?: WirePart[];
  binaryValue?: string;
  binaryOldValue?: string;
  oldVersion?: string;
  deleted?: boolean;
  version: string;
}

export interface Failure {
  reason: string;
  message: string;
  retry: string;
  outcome?: string;
  epoch?: string;
}

export interface Message {
  error?: Failure;
  session?: string;
  epoch?: string;
  token?: string;
  version?: string;
}

interface ReadResponse extends Message {
  seen: string[];
  hold?: string;
  next?: string;
}

export interface ReadResponses {
  get: ReadResponse & { rows: WireRow[]; found: boolean[] };
  scan: ReadResponse & { rows: WireRow[] };
  count: ReadResponse & { count: string };
}

export interface EstimateResponse extends Message {
  bytes: string;
  splitPoints: WireRow[];
}

export interface RenewalResponse extends Message {
  lease: string;
  validMillis: string;
  renewAfterMillis: string;
}

export interface LeaderResponse extends Message {
  leader?: { binaryValue: string; token: string };
}

export interface WatchResponse extends Message {
  changes: WireRow[];
  version?: string;
  token: string;
  snapshot: boolean;
  partial: boolean;
  heartbeat?: boolean;
}
