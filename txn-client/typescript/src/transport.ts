/** Repeats requests across gateways, and applies each write at most once. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { encodeDuration } from "./data.js";
import { errorOf, UnknownOutcomeError } from "./errors.js";
import { AttemptFailed, Exchange, type Gateway } from "./gateway.js";
import { checkLimits, type Limits, leftMs } from "./limits.js";
import type { Failure, Fields, Message } from "./messages.js";
import { PROBE_MS, Selector } from "./selector.js";
import { sizeOf } from "./writes.js";

const FIRST_ATTEMPT_MS = 3000;
const ATTEMPT_MS_MAX = 60_000;
/** The gateway gets less time than the attempt, so that its answer can still arrive. */
const GATEWAY_SHARE = 0.8;
const UNDO_MS = 500;
/** For so long, the version of a write lets the gateway commit later ones without a receipt. */
const RECENT_MS = 10_000;
/** A large commit gets more time, as if it were applied at this rate. */
const BYTES_PER_MS_MIN = 250;
/** Well within the hour for which the cluster recognizes a repeated write. */
export const TIMEOUT_MS_MAX = 1_800_000;

interface RequestOptions extends Limits {
  /** How long the request is repeated. */
  budgetMs?: number;
  /** How much longer each attempt may take. */
  waitMs?: number;
}

export interface Reply<M extends Message> {
  message: M;
  exchange: Exchange<M>;
}

/** Exponential backoff with jitter. */
export async function backOff(failures: number, limits: Limits): Promise<void> {
  const pauseMs = Math.min(5 * 2 ** failures, 250) * (1 + Math.random());
  const { signal } = limits; // the caller checks it
  await sleep(Math.min(pauseMs, leftMs(limits) + 1), undefined, { signal }).catch(() => {});
}

/** Waits briefly for the cleanup after a failed call. The rest runs in the background. */
export function undo(cleanUp: Promise<void>): Promise<void> {
  return Promise.race([cleanUp, sleep(UNDO_MS, undefined, { ref: false })]);
}

/** The state that all calls of a client share. */
export class Transport {
  /** The open leases and streams. */
  readonly resources = new Set<{ close(): unknown }>();
  readonly #gateways: Gateway[];
  readonly #selector: Selector<Gateway>;
  #session = "";
  #epoch = "";
  #lastWrite = { version: "", sentAt: -Infinity };
  #isClosing = false;

  constructor(
    gateways: Gateway[],
    readonly timeoutMs: number,
  ) {
    this.#gateways = gateways;
    this.#selector = new Selector(gateways);
  }

  async write<M extends Message>(call: string, body: Fields, limits: Limits): Promise<M> {
    const request: Fields = { ...body, requestId: randomUUID() };
    // The wall clock, because the monotonic one stops while the machine is suspended.
    const sentAt = Date.now();
    const ageMs = sentAt - this.#lastWrite.sentAt;
    if ((call === "put" || call === "delete") && ageMs >= 0 && ageMs < RECENT_MS) {
      request.recentVersion = this.#lastWrite.version;
    }
    const { message } = await this.call<M>(call, request, limits);
    const { version = "0" } = message;
    if (Number(version) > 0) this.#lastWrite = { version, sentAt };
    return message;
  }

  async call<M extends Message>(
    call: string,
    body: Fields,
    options: RequestOptions,
  ): Promise<Reply<M>> {
    const reply = await this.open<M>(call, body, options);
    await reply.exchange.finish();
    return reply;
  }

  /** Ends something that would otherwise expire within the timeout. */
  async cleanUp(call: string, body: Fields, timeoutMs: number): Promise<void> {
    await this.call(call, body, { budgetMs: Math.min(timeoutMs, this.timeoutMs) }).catch(() => {});
  }

  /** Returns how long a call is retried, unless its limits end it earlier. */
  budgetMs(limits: Limits): number {
    const left = leftMs(limits);
    return Math.min(Math.max(this.timeoutMs, left === Infinity ? 0 : left), TIMEOUT_MS_MAX);
  }

  async register(resource: { close(): unknown }): Promise<void> {
    this.resources.add(resource);
    if (this.#isClosing) {
      await resource.close();
      throw errorOf("CLOSED", "the client is closed");
    }
  }

  /** Repeats a request until a gateway accepts it. */
  async open<M extends Message>(
    call: string,
    body: Fields,
    options: RequestOptions,
  ): Promise<Reply<M>> {
    checkLimits(options);
    const { budgetMs = this.budgetMs(options), signal } = options;
    const moreMs = sizeOf((body.lines as Buffer[] | undefined) ?? []) / BYTES_PER_MS_MIN;
    const waitMs = (options.waitMs ?? 0) + moreMs;
    const retryMs = Math.max(budgetMs, Math.min(budgetMs + moreMs, TIMEOUT_MS_MAX));
    const deadline = performance.now() + Math.min(retryMs, leftMs(options));
    const firstEpoch = this.#epoch;
    const untrusted = new Set<Gateway>();
    let patience = Math.min(FIRST_ATTEMPT_MS, budgetMs / 3, Math.max(1000, leftMs(options) / 3));
    let inDoubt = false;
    const giveUp = (reason: string, message: string) =>
      inDoubt
        ? new UnknownOutcomeError(`the write may or may not be applied: ${message}`)
        : errorOf(reason, message);
    for (let failures = 0; ; failures++) {
      if (this.#isClosing && call !== "revoke" && call !== "release") {
        throw giveUp("CLOSED", "the client is closed");
      }
      const gateway = this.#choose();
      const isHurried = leftMs(options) < patience + waitMs;
      const limit = Math.max(1, Math.min(patience, deadline - performance.now()));
      const timeout = encodeDuration(limit * GATEWAY_SHARE);
      const request: Fields = { ...body, session: this.#session, timeout };
      if (inDoubt) request.firstEpoch = firstEpoch;
      const exchange = new Exchange<M>(gateway, call, request, signal);
      let failure: Failure;
      try {
        const message = await exchange.read(Math.min(limit + waitMs, leftMs(options)));
        this.remember(message);
        return { message, exchange };
      } catch (error) {
        if (!(error instanceof AttemptFailed)) throw error;
        failure = error.failure;
      }
      this.remember(failure);
      if (failure.reason === "OUTCOME_UNKNOWN") inDoubt = "requestId" in body;
      // Any other refusal of a repeat says nothing about an earlier copy.
      if (failure.outcome === "aborted") inDoubt = false;
      if (failure.reason === "UNTRUSTED") untrusted.add(gateway);
      if (failure.retry !== "resend" || untrusted.size === this.#gateways.length) {
        throw giveUp(failure.reason, failure.message);
      }
      const wasSlow = performance.now() - exchange.sentAt > limit / 2;
      if (signal?.aborted || (wasSlow && isHurried)) this.#selector.abandoned(gateway);
      else this.avoid(gateway);
      if (wasSlow) patience = Math.min(2 * patience, ATTEMPT_MS_MAX);
      await backOff(failures, options);
      if (signal?.aborted) throw inDoubt ? giveUp("CANCELLED", "it was cancelled") : signal.reason;
      if (performance.now() >= deadline) throw giveUp("UNAVAILABLE", failure.message);
    }
  }

  remember(message: Message): void {
    const { epoch, session = "" } = message;
    if (epoch) this.#epoch = epoch;
    const longer = session.length - this.#session.length;
    if (longer > 0 || (longer === 0 && session > this.#session)) this.#session = session;
  }

  avoid(gateway: Gateway): void {
    this.#selector.failed(gateway, performance.now());
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    await Promise.all([...this.resources].map((resource) => resource.close()));
    for (const gateway of this.#gateways) gateway.close();
  }

  #choose(): Gateway {
    if (!this.#isClosing) {
      for (const gateway of this.#selector.takeProbes(performance.now())) void this.#probe(gateway);
    }
    return this.#selector.current;
  }

  /** Calls `status`, which needs no right, and fails if the gateway is cut off or reaches no node. */
  async #probe(gateway: Gateway): Promise<void> {
    const exchange = new Exchange(gateway, "status", { timeout: encodeDuration(PROBE_MS) });
    try {
      await exchange.read(PROBE_MS);
      await exchange.finish();
      this.#selector.proved(gateway, performance.now());
    } catch (error) {
      if ((error as AttemptFailed).failure.retry === "resend") this.avoid(gateway);
    }
  }
}
