import type { SecureContextOptions } from "node:tls";
import {
  decodeBytes,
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
import { type CallOptions, type Limits, limitsOf } from "./limits.js";
import type { EstimateResponse, LeaderResponse, Message, ReadResponses } from "./messages.js";
import { type Read, Reader } from "./reader.js";
import { Transaction } from "./transaction.js";
import { TIMEOUT_MS_MAX, Transport } from "./transport.js";
import { decodeLeader, type Leader, Observer, Watch, type WatchOptions } from "./watch.js";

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
  /** Cancels `connect`. */
  signal?: AbortSignal;
}

/** A connection to a cluster through its gateways. */
export class Client extends Reader {
  readonly #transport: Transport;

  private constructor(transport: Transport) {
    super((limits) => readThrough(transport, limits), "strict");
    this.#transport = transport;
  }

  /** Logs in. Gateways are `[https://]HOST:PORT`, listed or comma-separated, the nearest first. */
  static async connect(
    gateways: string | readonly string[],
    options: ClientOptions = {},
  ): Promise<Client> {
    checkOptions(options, "user", "password", "tls", "insecure", "timeoutMs", "signal");
    const { user = process.env.MERIDIAN_USER, password = process.env.MERIDIAN_PASSWORD } = options;
    const { tls, insecure, timeoutMs = 30_000 } = options;
    if (!user !== !password) throw invalid("give both a user and a password, or neither");
    if (!Number.isFinite(timeoutMs) || timeoutMs < 1 || timeoutMs > TIMEOUT_MS_MAX) {
      throw invalid(`timeoutMs: expected a number from 1 to ${TIMEOUT_MS_MAX}, not ${timeoutMs}`);
    }
    const auth = user && `${user}:${password}`;
    const addresses = typeof gateways === "string" ? gateways.split(",") : gateways;
    if (!addresses?.length || addresses.some((at) => typeof at !== "string")) {
      throw invalid("gateways: expected at least one string as [https://]HOST:PORT");
    }
    const parsed = addresses.map((at) => new Gateway(at.trim(), auth, tls, insecure));
    const transport = new Transport(parsed, timeoutMs);
    try {
      await transport.call("status", {}, limitsOf({ signal: options.signal })); // also learns the epoch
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
  async transact<T>(body: (tx: Transaction) => T | Promise<T>, options?: CallOptions): Promise<T> {
    return Transaction.run(this.#transport, body, limitsOf(options));
  }

  /** Returns a view with another read level, such as "max-staleness 5s". */
  reading(level: string): Reader {
    return new Reader((limits) => readThrough(this.#transport, limits), level);
  }

  /** Sets a key. */
  async put(key: Key, value: Value, options: PutOptions & CallOptions = {}): Promise<void> {
    const limits = limitsOf(options, "ttlMs", "lease");
    const { ttlMs, lease } = options;
    await this.#transport.write("put", encodePut(key, value, { ttlMs, lease }), limits);
  }

  /** Deletes a key if it exists. */
  async delete(key: Key, options?: CallOptions): Promise<void> {
    await this.#transport.write("delete", encodeKey(key), limitsOf(options));
  }

  /** Adds to a counter, and returns the sum. */
  async add(key: Key, delta: bigint | number, options?: CallOptions): Promise<bigint> {
    const request = { ...encodeKey(key), delta: encodeNumber(delta) };
    const limits = limitsOf(options);
    const sum = await this.#transport.write<Message & { value: string }>("add", request, limits);
    return BigInt(sum.value);
  }

  /** Estimates the bytes in a range from the servers' indexes. */
  async estimateSize(keys: Range, options?: CallOptions): Promise<number> {
    return Number((await this.#estimate(keys, 1, options)).bytes);
  }

  /** Returns keys that divide a range into up to `parts` parts of similar size. */
  async splitPoints(keys: Range, parts: number, options?: CallOptions): Promise<Buffer[]> {
    const { splitPoints } = await this.#estimate(keys, parts, options);
    return splitPoints.map((point) => decodeBytes(point.binaryKey));
  }

  async #estimate(keys: Range, parts: number, options?: CallOptions): Promise<EstimateResponse> {
    const request = { ...encodeRange(keys), parts, binary: true };
    const limits = limitsOf(options);
    return (await this.#transport.call<EstimateResponse>("estimate", request, limits)).message;
  }

  /** Deletes a range atomically. One that has all keys needs `all`. */
  async deleteRange(keys: Range, options: { all?: boolean } & CallOptions = {}): Promise<void> {
    const request = { ...encodeRange(keys), all: options.all ?? false };
    await this.#transport.write("deleterange", request, limitsOf(options, "all"));
  }

  /** Watches a key or a range, by default from now. */
  async watch(keys: Key | Range, options: WatchOptions = {}): Promise<Watch> {
    const limits = limitsOf(options, "snapshot", "after", "oldValues");
    const { snapshot, after, oldValues } = options;
    const target = isKey(keys) ? encodeKey(keys) : encodeRange(keys);
    const request = { ...target, ...ROW_FORMAT, oldValues };
    const origin = after === undefined ? { snapshot } : { after };
    return Watch.start(new Watch(this.#transport, "watch", request, origin), limits);
  }

  /** Creates a lease that outlives this process by up to `ttlMs`. */
  async lease(ttlMs = TTL_MS, options?: CallOptions): Promise<Lease> {
    return Lease.grant(this.#transport, ttlMs, limitsOf(options));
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
    checkOptions(options, "ttlMs", "timeoutMs", "signal", "waitMs");
    const { waitMs = 0, ...rest } = options;
    if (!Number.isFinite(waitMs)) throw invalid(`waitMs: expected a number, not ${waitMs}`);
    return Lease.acquire(this.#transport, key, "", waitMs, rest);
  }

  /** Waits to become the leader of an election. Observers see the value. */
  async campaign(key: Key, value: Value, options: LockOptions = {}): Promise<Lock> {
    return (await Lease.acquire(this.#transport, key, value, Infinity, options)) as Lock;
  }

  /** Returns the leader of an election, if it has one. */
  async leader(key: Key, options?: CallOptions): Promise<Leader | undefined> {
    const request = { ...encodeKey(key), binary: true };
    const reply = await this.#transport.call<LeaderResponse>("leader", request, limitsOf(options));
    return decodeLeader(reply.message);
  }

  /** Follows the leader of an election. */
  async observe(key: Key, options?: CallOptions): Promise<Observer> {
    const request = { ...encodeKey(key), binary: true };
    return Observer.start(new Observer(this.#transport, "observe", request), limitsOf(options));
  }

  /** Ends this client's watches, leases and locks. */
  close(): Promise<void> {
    return this.#transport.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

function readThrough(transport: Transport, limits: Limits): Read {
  return async (call, request) => {
    // Only a transaction needs the tokens, for which the gateway would hash every row.
    const body = call === "count" ? request : { ...request, omitSeen: true };
    return (await transport.call<ReadResponses[typeof call]>(call, body, limits)).message;
  };
}
