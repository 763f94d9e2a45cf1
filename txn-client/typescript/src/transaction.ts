/** Optimistic transactions. The gateway merges their writes into reads, and validates the reads. */
import {
  encodeKey,
  encodeNumber,
  encodePut,
  encodeRange,
  type Key,
  type PutOptions,
  type Range,
  type Value,
} from "./data.js";
import { ConflictError, invalid, MeridianError, UnavailableError } from "./errors.js";
import type { Fence } from "./lease.js";
import { checkLimits, combine, type Limits, leftMs } from "./limits.js";
import type { Fields, ReadResponses } from "./messages.js";
import { type Read, Reader } from "./reader.js";
import { backOff, type Transport, undo } from "./transport.js";
import { commitFields, Writes } from "./writes.js";

/** A hold lapses by itself in about this time. */
const RELEASE_MS = 2000;

/** One attempt of `Client.transact`. Its reads show its own writes. */
export class Transaction extends Reader {
  /** Reads that wait in line with other transactions that read the same keys for update. */
  readonly forUpdate: Pick<Reader, "get" | "getNumber" | "getRows"> = new Reader((limits) =>
    this.#beginRead(true, limits),
  );
  readonly #transport: Transport;
  readonly #limits: Limits;
  readonly #seen = new Set<string>();
  readonly #writes = new Writes();
  readonly #locks: Fields[] = [];
  #hold = "";
  #lastReadForUpdate: Promise<unknown> = Promise.resolve();
  #failure: MeridianError | undefined;
  #runningReads = 0;
  #hasEnded = false;

  private constructor(transport: Transport, limits: Limits) {
    super((own) => this.#beginRead(false, own));
    this.#limits = limits;
    this.#transport = transport;
  }

  static async run<T>(
    transport: Transport,
    body: (tx: Transaction) => T | Promise<T>,
    limits: Limits,
  ): Promise<T> {
    const deadline = performance.now() + Math.min(transport.budgetMs(limits), leftMs(limits));
    checkLimits(limits);
    for (let conflicts = 0; ; conflicts++) {
      const tx = new Transaction(transport, limits);
      const result = (async () => body(tx))();
      const [{ status }] = await Promise.allSettled([result]);
      try {
        // An exception may result from inconsistent reads, so those are validated too.
        await tx.#end(status === "fulfilled");
        return result;
      } catch (error) {
        const isConflict = error instanceof ConflictError;
        // A commit releases the hold, also if it finds a conflict.
        if (tx.#hold && (tx.#failure || !isConflict)) {
          await undo(transport.cleanUp("release", { hold: tx.#hold }, RELEASE_MS));
        }
        if (!isConflict) throw error;
        await backOff(conflicts, limits);
        limits.signal?.throwIfAborted();
        if (performance.now() > deadline) throw error;
      }
    }
  }

  /** Sets a key. */
  put(key: Key, value: Value, options?: PutOptions): void {
    this.#write({ put: encodePut(key, value, options) });
  }

  /** Deletes a key if it exists. */
  delete(key: Key): void {
    this.#write({ delete: encodeKey(key) });
  }

  /** Adds to a counter without reading it. */
  add(key: Key, delta: bigint | number): void {
    this.#write({ add: { ...encodeKey(key), delta: encodeNumber(delta) } });
  }

  /** Deletes a range. One that has all keys needs `all`. */
  deleteRange(keys: Range, { all = false } = {}): void {
    this.#write({ deleteRange: { ...encodeRange(keys), all } });
  }

  /** Makes the commit fail with LostError unless the lock is still held. */
  require(lock: Fence): void {
    this.#checkOpen();
    this.#locks.push({ ...encodeKey(lock.key), token: encodeNumber(lock.token) });
  }

  #checkOpen(): void {
    if (this.#hasEnded) {
      throw new MeridianError("CLOSED", "use a transaction only within its function");
    }
  }

  #write(write: Fields): void {
    this.#checkOpen();
    this.#writes.add(write);
  }

  #beginRead(forUpdate: boolean, limits: Limits): Read {
    const count = this.#writes.all.length;
    return (call, request) => {
      // Each read for update extends the hold of the previous one, so they cannot overlap.
      const response = this.#lastReadForUpdate.then(() => {
        const holding = call === "get" && { forUpdate, hold: this.#hold };
        const pending = this.#writes.pending(call, request, count);
        return this.#read(call, { ...request, ...holding, pending }, limits);
      });
      if (forUpdate) this.#lastReadForUpdate = Promise.allSettled([response]);
      this.#runningReads++;
      return response.finally(() => this.#runningReads--);
    };
  }

  async #read<C extends keyof ReadResponses>(
    call: C,
    request: Fields,
    own: Limits,
  ): Promise<ReadResponses[C]> {
    this.#checkOpen();
    try {
      const limits = combine(this.#limits, own);
      const { message } = await this.#transport.call<ReadResponses[C]>(call, request, limits);
      this.#checkOpen(); // the commit has not validated a read that nobody awaited
      for (const token of message.seen) this.#seen.add(token);
      if (request.forUpdate) this.#hold = message.hold ?? this.#hold;
      return message;
    } catch (error) {
      if (error instanceof ConflictError || error instanceof UnavailableError) {
        this.#failure = error; // ends the attempt even if the function catches it
      }
      throw error;
    }
  }

  /** Validates the reads, and with `commit` also applies the writes. */
  async #end(commit: boolean): Promise<void> {
    this.#hasEnded = true;
    if (commit && this.#runningReads > 0) {
      // The writes that follow such a read would be missing from the commit.
      this.#failure ??= invalid("the function returned before one of its reads: await them all");
    }
    const hold = this.#hold;
    if (this.#failure) throw this.#failure;
    const writes = commit ? this.#writes.all : [];
    const locks = commit ? this.#locks : [];
    const request = { ...commitFields([...this.#seen], writes), hold, locks };
    if (writes.length > 0) {
      await this.#transport.write("commit", request, this.#limits);
    } else if (this.#seen.size > 0 || locks.length > 0) {
      await this.#transport.call("commit", request, this.#limits);
    }
  }
}
