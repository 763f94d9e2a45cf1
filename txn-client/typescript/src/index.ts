/** Client for the Meridian transactional key-value store. Start with `Client.connect`. */
export { Client, type ClientOptions } from "./client.js";
export type { Key, Part, PutOptions, Range, Row, Value } from "./data.js";
export {
  ConflictError,
  LostError,
  MeridianError,
  UnavailableError,
  UnknownOutcomeError,
} from "./errors.js";
export type { Fence, Lease, Lock, LockOptions } from "./lease.js";
export type { CallOptions } from "./limits.js";
export type { Reader, ScanOptions } from "./reader.js";
export type { Transaction } from "./transaction.js";
export type { Change, Leader, Observer, Revision, Watch, WatchOptions } from "./watch.js";
