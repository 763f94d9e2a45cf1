import type { SecureContextOptions } from "node:tls";
import {
  encodeKey,
  encodeNumber,
  encodePut,
  encodeRange,
  isKey,
  type Key,
  type PutOptions,
  type Range,
  ROW_FORMAT,
  type Value,
} from "./data.js";
import { checkOptions, invalid } from "./errors.js";
import { Gateway } from "./gateway.js";
import { Lease, type Lock, type LockOptions, TTL_MS } from "./lease.js";
import type { LeaderResponse, Message, ReadResponses } from "./messages.js";
import { type Read, Reader } from "./reader.js";
import { Transaction } from "./transaction.js";
import { Transport } from "./transport.js";
import { decodeLeader, type Leader, Observer, Watch, type WatchOptions } from "./watch.js";

/** Well within the hour for which the cluster recognizes a repeated write. */
const TIMEOUT_MS_MAX = 1_800_000;

export interface ClientOptions {
  /** MERIDIAN_USER by default. */
  user?: string;
  /** A password or a token; MERIDIAN_PASSWORD by default. */
  password?: string;
  /** The certificates. Without it, hosts beyond loopback get TLS with Node's. */
  tls?: SecureContextOptions;
  /** Uses no TLS beyond loopback either. */
  insecure?: boolean;
  /** How long a request or a transaction is retried: 30 seconds by default. */
  timeoutMs?: number;
}

/** A connection to a cluster through its gateways. */
export class Client extends Reader {
  readonly #transport: Transport;

  private constructor(transport: Transport) {
    super(() => readThrough(transport), "strict");
    this.#transport = transport;
  }

  /** Logs in. The gateways are `[https://]HOST:PORT`, comma-separated, the nearest first. */
  static async connect(gateways: string, options: ClientOptions = {}): Promise<Client> {
    checkOptions(options, "user", "password", "tls", "insecure", "timeoutMs");
    const { user = process.env.MERIDIAN_USER, password = process.env.MERIDIAN_PASSWORD } = options;
    const { tls, insecure, timeoutMs = 30_000 } = options;
    if (!user !== !password) throw invalid("give both a user and a password, or neither");
    if (!Number.isFinite(timeoutMs) || timeoutMs < 1 || timeoutMs > TIMEOUT_MS_MAX) {
      throw invalid(`timeoutMs: expected a number from 1 to ${TIMEOUT_MS_MAX}, not ${timeoutMs}`);
    }
    const auth = user && `${user}:${password}`;
    const parsed = gateways.split(",").map((at) => new Gateway(at.trim(), auth, tls, insecure));
    const transport = new Transport(parsed, timeoutMs);
    try {
      await transport.call("status", {}); // also learns the epoch
    } catch (error) {
      await transport.close();
      throw error;
    }
    return new Client(transport);
  }

  /**
   * Runs the function as a strictly serializable transaction, which commits at most once.
   *
   * The function runs again after a conflict, so it should have no other effects. If it throws,
   * nothing is written, and you get that exception only if its reads were valid.
   */
  transact<T>(body: (tx: Transaction) => T | Promise<T>): Promise<T> {
    return Transaction.run(this.#transport, body);
  }

  /** Returns a view with another read level, such as "max-staleness 5s". */
  reading(level: string): Reader {
    return new Reader(() => readThrough(this.#transport), level);
  }

  /** Sets a key. */
  async put(key: Key, value: Value, options?: PutOptions): Promise<void> {
    await this.#transport.write("put", encodePut(key, value, options));
  }

  /** Deletes a key if it exists. */
  async delete(key: Key): Promise<void> {
    await this.#transport.write("delete", encodeKey(key));
  }

  /** Adds to a counter, and returns the sum. */
  async add(key: Key, delta: bigint | number): Promise<bigint> {
    const request = { ...encodeKey(key), delta: encodeNumber(delta) };
    return BigInt((await this.#transport.write<Message & { value: string }>("add", request)).value);
  }

  /** Deletes a range atomically. One that has all keys needs `all`. */
  async deleteRange(keys: Range, { all = false } = {}): Promise<void> {
    await this.#transport.write("deleterange", { ...encodeRange(keys), all });
  }

  /** Watches a key or a range, by default from now. */
  async watch(keys: Key | Range, options: WatchOptions = {}): Promise<Watch> {
    checkOptions(options, "snapshot", "after", "oldValues");
    const { snapshot, after, oldValues } = options;
    const target = isKey(keys) ? encodeKey(keys) : encodeRange(keys);
    const request = { ...target, ...ROW_FORMAT, oldValues };
    const origin = after === undefined ? { snapshot } : { after };
    return Watch.start(new Watch(this.#transport, "watch", request, origin));
  }

  /** Creates a lease that outlives this process by up to `ttlMs`. */
  lease(ttlMs = TTL_MS): Promise<Lease> {
    return Lease.grant(this.#transport, ttlMs);
  }

  /** Waits for a lock, also through outages. Locks are not reentrant. */
  lock(key: Key, options?: LockOptions): Promise<Lock> {
    return this.campaign(key, "", options);
  }

  /** Returns undefined if the lock is not free within `waitMs`. */
  async tryLock(
    key: Key,
    options: LockOptions & { waitMs?: number } = {},
  ): Promise<Lock | undefined> {
    checkOptions(options, "ttlMs", "signal", "waitMs");
    const { waitMs = 0, ...rest } = options;
    if (!Number.isFinite(waitMs)) throw invalid(`waitMs: expected a number, not ${waitMs}`);
    return Lease.acquire(this.#transport, key, "", waitMs, rest);
  }

  /** Waits to become the leader of an election. Observers see the value. */
  async campaign(key: Key, value: Value, options: LockOptions = {}): Promise<Lock> {
    return (await Lease.acquire(this.#transport, key, value, Infinity, options)) as Lock;
  }

  /** Returns the leader of an election, if it has one. */
  async leader(key: Key): Promise<Leader | undefined> {
    const request = { ...encodeKey(key), binary: true };
    return decodeLeader((await this.#transport.call<LeaderResponse>("leader", request)).message);
  }

  /** Follows the leader of an election. */
  async observe(key: Key): Promise<Observer> {
    const request = { ...encodeKey(key), binary: true };
    return Observer.start(new Observer(this.#transport, "observe", request));
  }

  /** Ends this client's watches, leases and locks. */
  close(): Promise<void> {
    return this.#transport.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

function readThrough(transport: Transport): Read {
  return async (call, request) =>
    (await transport.call<ReadResponses[typeof call]>(call, request)).message;
}
