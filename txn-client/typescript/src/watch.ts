/** Streams that resume at another gateway. */
import { setTimeout as sleep } from "node:timers/promises";
import { decodeBytes, decodeRow, type Row } from "./data.js";
import { errorOf, UnavailableError } from "./errors.js";
import { AttemptFailed, type Exchange } from "./gateway.js";
import { type CallOptions, checkLimits, type Limits } from "./limits.js";
import type { Fields, LeaderResponse, Message, WatchResponse, WireRow } from "./messages.js";
import type { Transport } from "./transport.js";

const HEARTBEAT = "2s";
const SILENCE_MS_MAX = 5000;
const RESUME_PAUSE_MS = 100;

/** A write of one key. */
export interface Change extends Omit<Row, "value"> {
  /** Undefined for a deletion. */
  value: Buffer | undefined;
  oldValue: Buffer | undefined;
  /** The version of the old value. */
  oldVersion: bigint | undefined;
}

/** The changes of one version. One without changes reports progress. */
export interface Revision {
  changes: Change[];
  version: bigint;
  /** For `WatchOptions.after`. */
  token: string;
  /** The changes are the initial rows. */
  snapshot: boolean;
  /** More changes of this version follow. */
  partial: boolean;
}

/** `timeoutMs` limits the start. `signal` also ends the iteration, which throws its reason. */
export interface WatchOptions extends CallOptions {
  /** Begins with the current rows, unless `after` is given. */
  snapshot?: boolean;
  /** Resumes after the revision with this token. */
  after?: string;
  oldValues?: boolean;
}

/** The winner of an election: its value and its fencing token. */
export interface Leader {
  value: Buffer;
  token: bigint;
}

class Stream<M extends Message> {
  readonly #transport: Transport;
  readonly #call: string;
  readonly #request: Fields;
  readonly #closed = new AbortController();
  #exchange: Exchange<M> | undefined;
  #signal: AbortSignal | undefined;
  #unread: M[] = [];

  constructor(
    transport: Transport,
    call: string,
    request: Fields,
    protected origin: Fields = {},
  ) {
    this.#transport = transport;
    this.#call = call;
    this.#request = request;
  }

  static async start<S extends Stream<Message>>(stream: S, limits: Limits): Promise<S> {
    checkLimits(limits);
    const { signal, deadline } = limits;
    const close = () => stream.close();
    stream.#signal = signal;
    signal?.addEventListener("abort", close);
    stream.#closed.signal.onabort = () => signal?.removeEventListener("abort", close);
    try {
      stream.#exchange = await stream.#open(deadline);
    } catch (error) {
      close();
      throw signal?.aborted ? signal.reason : error;
    }
    await stream.#transport.register(stream);
    return stream;
  }

  /** Ends the iteration. Leaving a `for await` loop calls it. */
  close(): void {
    this.#transport.resources.delete(this);
    this.#closed.abort();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  protected async *messages(): AsyncGenerator<M, void> {
    try {
      while (!this.#closed.signal.aborted) {
        try {
          this.#exchange ??= await this.#open();
          const message = this.#unread.pop() ?? (await this.#exchange.read(SILENCE_MS_MAX));
          this.#transport.remember(message);
          yield message;
        } catch (error) {
          if (!this.#closed.signal.aborted) await this.#recover(error);
        }
      }
      this.#signal?.throwIfAborted();
    } finally {
      this.close();
    }
  }

  async #open(deadline?: number): Promise<Exchange<M>> {
    const request = { ...this.#request, ...this.origin, heartbeat: HEARTBEAT };
    const { signal } = this.#closed;
    const { message, exchange } = await this.#transport.open<M>(this.#call, request, {
      signal,
      deadline,
    });
    this.#unread = [message];
    return exchange;
  }

  async #recover(error: unknown): Promise<void> {
    if (error instanceof AttemptFailed && this.#exchange) {
      if (error.failure.retry !== "resend") throw errorOf(error.failure.reason, error.message);
      this.#transport.avoid(this.#exchange.gateway);
      this.#exchange = undefined;
    } else if (!(error instanceof UnavailableError)) {
      throw error;
    }
    await sleep(RESUME_PAUSE_MS);
  }
}

/** Iterates over revisions in order, without gaps or duplicates, and waits out outages. */
export class Watch extends Stream<WatchResponse> {
  async *[Symbol.asyncIterator](): AsyncGenerator<Revision, void> {
    for await (const message of this.messages()) {
      const { version, token, snapshot, partial } = message;
      this.origin = { after: token };
      if (version && !message.heartbeat) {
        const changes = message.changes.map(decodeChange);
        yield { changes, version: BigInt(version), token, snapshot, partial };
      }
    }
  }
}

/** Iterates over the current leader and later ones. Undefined means that there is no leader. */
export class Observer extends Stream<LeaderResponse> {
  #lastToken: string | undefined = "";

  async *[Symbol.asyncIterator](): AsyncGenerator<Leader | undefined, void> {
    for await (const message of this.messages()) {
      if (message.leader?.token !== this.#lastToken) {
        this.#lastToken = message.leader?.token;
        yield decodeLeader(message);
      }
    }
  }
}

export function decodeLeader({ leader }: LeaderResponse): Leader | undefined {
  return leader && { value: decodeBytes(leader.binaryValue), token: BigInt(leader.token) };
}

function decodeChange(change: WireRow): Change {
  const row = decodeRow(change);
  return {
    ...row,
    value: change.deleted ? undefined : row.value,
    oldValue: change.binaryOldValue === undefined ? undefined : decodeBytes(change.binaryOldValue),
    oldVersion: change.oldVersion === undefined ? undefined : BigInt(change.oldVersion),
  };
}
