/** Leases that renew themselves, and the locks that they hold. */
import { randomUUID } from "node:crypto";
import { encodeDuration, encodeKey, encodePut, type Key, type Value } from "./data.js";
import { LostError, UnavailableError } from "./errors.js";
import { type CallOptions, checkLimits, type Limits, leftMs, limitsOf } from "./limits.js";
import type { Fields, RenewalResponse } from "./messages.js";
import { type Reply, type Transport, undo } from "./transport.js";

export const TTL_MS = 10_000;
/** A waiter repeats its request this often, and so notices a silent gateway. */
const WAIT_MS = 5000;
/** Node runs a longer timer at once. */
const TIMER_MS_MAX = 2 ** 31 - 1;

/** One acquisition of a lock. Any process can pass it to `Transaction.require`. */
export interface Fence {
  readonly key: Key;
  /** The fencing token, which is greater than that of every earlier holder. */
  readonly token: bigint;
}

/** A lock or a leadership, which is also a lease. Closing it releases the lock. */
export type Lock = Lease & Fence;

export interface LockOptions extends CallOptions {
  /** By how long the lock can outlive this process: 10 seconds by default. */
  ttlMs?: number;
}

/** Keeps keys alive. It renews itself until it is closed or lost. */
export class Lease {
  readonly id: string;
  readonly #transport: Transport;
  readonly #ttlMs: number;
  readonly #ended = new AbortController();
  readonly #locks: Fields[] = [];
  #revoked: Promise<void> | undefined;
  #validUntil = 0;
  #timers: NodeJS.Timeout[] = [];

  private constructor(transport: Transport, ttlMs: number, grant: Reply<RenewalResponse>) {
    this.id = grant.message.lease;
    this.#transport = transport;
    this.#ttlMs = ttlMs;
    this.#extend(grant);
  }

  static async grant(transport: Transport, ttlMs: number, limits: Limits): Promise<Lease> {
    const request = { ttl: encodeDuration(ttlMs) };
    const lease = new Lease(transport, ttlMs, await transport.call("grant", request, limits));
    await transport.register(lease);
    if (limits.signal?.aborted) {
      await undo(lease.close());
      throw limits.signal.reason;
    }
    return lease;
  }

  static async acquire(
    transport: Transport,
    key: Key,
    value: Value,
    waitMs: number,
    options: LockOptions,
  ): Promise<Lock | undefined> {
    const limits = limitsOf(options, "ttlMs");
    const fields = encodePut(key, value);
    const deadline = performance.now() + waitMs;
    for (;;) {
      let lease: Lease | undefined;
      try {
        lease = await Lease.grant(transport, options.ttlMs ?? TTL_MS, limits);
        const lock = await lease.#claim(key, fields, deadline, limits);
        const isLimited = limits.signal || leftMs(limits) < Infinity;
        if (!lock) await (isLimited ? undo(lease.close()) : lease.close());
        return lock;
      } catch (error) {
        if (lease) await undo(lease.close()); // also ends a claim whose outcome is unknown
        limits.signal?.throwIfAborted(); // its reason may be another lease's LostError
        const isTemporary = error instanceof LostError || error instanceof UnavailableError;
        if (!isTemporary || performance.now() >= deadline || leftMs(limits) === 0) throw error;
      }
    }
  }

  /** Becomes false, permanently, before the cluster lets the lease expire. */
  get held(): boolean {
    if (performance.now() >= this.#validUntil) this.#end(); // the timer may be late
    return !this.signal.aborted;
  }

  /** Is aborted, with a LostError, when `held` becomes false. */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  /** Ends the lease, and deletes its keys. If the cluster is unreachable, they expire. */
  async close(): Promise<void> {
    this.#end();
    this.#revoked ??= this.#transport.cleanUp("revoke", { lease: this.id }, this.#ttlMs);
    await this.#revoked;
    this.#transport.resources.delete(this);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #end(): void {
    this.#timers.forEach(clearTimeout);
    this.#ended.abort(new LostError("LEASE_ENDED", "the lease was closed or could not be renewed"));
  }

  #extend({ message, exchange }: Reply<RenewalResponse>): void {
    // Counted from the request, because the response may have been delayed.
    this.#validUntil = exchange.sentAt + Math.min(Number(message.validMillis), TIMER_MS_MAX);
    const renewAt = exchange.sentAt + Math.min(Number(message.renewAfterMillis), TIMER_MS_MAX / 3);
    this.#timers.forEach(clearTimeout);
    this.#timers = [
      runAt(this.#validUntil, () => this.#end()),
      runAt(renewAt, () => this.#renew().catch(() => this.#end())),
    ];
  }

  async #renew(): Promise<void> {
    if (!this.held) return;
    const request = { lease: this.id, locks: this.#locks };
    const options = { budgetMs: this.#validUntil - performance.now(), signal: this.signal };
    const renewal = await this.#transport.call<RenewalResponse>("keepalive", request, options);
    if (this.held) this.#extend(renewal);
  }

  async #claim(
    key: Key,
    fields: Fields,
    deadline: number,
    limits: Limits,
  ): Promise<Lock | undefined> {
    const claim = { ...fields, lease: this.id, claim: randomUUID() };
    while (this.held) {
      const waitMs = Math.min(Math.max(0, deadline - performance.now()), WAIT_MS);
      const request = { ...claim, wait: waitMs > 0 ? encodeDuration(waitMs) : undefined };
      const { message } = await this.#transport.call("campaign", request, { ...limits, waitMs });
      checkLimits(limits); // a caller that has cancelled may never look at the result
      if (message.token) {
        this.#locks.push({ ...encodeKey(key), token: message.token });
        if (this.held) return Object.assign(this, { key, token: BigInt(message.token) });
      } else if (performance.now() >= deadline) {
        return undefined;
      }
    }
    throw this.signal.reason;
  }
}

function runAt(time: number, action: () => void): NodeJS.Timeout {
  return setTimeout(action, Math.max(0, time - performance.now()));
}
