/** Repeats requests across gateways, and applies each write at most once. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { encodeDuration } from "./data.js";
import { errorOf, UnknownOutcomeError } from "./errors.js";
import { AttemptFailed, Exchange, type Gateway } from "./gateway.js";
import type { Failure, Fields, Message } from "./messages.js";

const FIRST_ATTEMPT_MS = 3000;
const ATTEMPT_MS_MAX = 60_000;
/** The gateway gets less time than the attempt, so that its answer can still arrive. */
const GATEWAY_SHARE = 0.8;

interface CallOptions {
  timeoutMs?: number;
  /** How much longer each attempt may take. */
  waitMs?: number;
  /** Cancels a call that is not a write. */
  signal?: AbortSignal;
}

export interface Reply<M extends Message> {
  message: M;
  exchange: Exchange<M>;
}

/** Exponential backoff with jitter. */
export function backOff(failures: number): Promise<void> {
  return sleep(Math.min(5 * 2 ** failures, 250) * (1 + Math.random()));
}

/** The state that all calls of a client share. */
export class Transport {
  /** The open leases and streams. */
  readonly resources = new Set<{ close(): unknown }>();
  readonly #gateways: Gateway[];
  #current = 0;
  #session = "";
  #epoch = "";
  #isClosing = false;

  constructor(
    gateways: Gateway[],
    readonly timeoutMs: number,
  ) {
    this.#gateways = gateways;
  }

  async write<M extends Message>(call: string, body: Fields): Promise<M> {
    return (await this.call<M>(call, { ...body, requestId: randomUUID() })).message;
  }

  async call<M extends Message>(
    call: string,
    body: Fields,
    options?: CallOptions,
  ): Promise<Reply<M>> {
    const reply = await this.open<M>(call, body, options);
    await reply.exchange.finish();
    return reply;
  }

  /** Ends something that would otherwise expire within the timeout. */
  async cleanUp(call: string, body: Fields, timeoutMs: number): Promise<void> {
    await this.call(call, body, { timeoutMs: Math.min(timeoutMs, this.timeoutMs) }).catch(() => {});
  }

  /** Repeats a request until a gateway accepts it. */
  async open<M extends Message>(
    call: string,
    body: Fields,
    options: CallOptions = {},
  ): Promise<Reply<M>> {
    const { timeoutMs = this.timeoutMs, waitMs = 0, signal } = options;
    const deadline = performance.now() + timeoutMs;
    const firstEpoch = this.#epoch;
    const untrusted = new Set<Gateway>();
    let patience = Math.min(FIRST_ATTEMPT_MS, timeoutMs / 3);
    let inDoubt = false;
    const giveUp = (reason: string, message: string) =>
      inDoubt
        ? new UnknownOutcomeError(`the write may or may not be applied: ${message}`)
        : errorOf(reason, message);
    for (let failures = 0; ; failures++) {
      signal?.throwIfAborted();
      if (this.#isClosing && call !== "revoke") throw giveUp("CLOSED", "the client is closed");
      const gateway = this.#gateways[this.#current] as Gateway;
      const limit = Math.max(1, Math.min(patience, deadline - performance.now()));
      const timeout = encodeDuration(limit * GATEWAY_SHARE);
      const request: Fields = { ...body, session: this.#session, timeout };
      if (inDoubt) request.firstEpoch = firstEpoch;
      const exchange = new Exchange<M>(gateway, call, request, signal);
      let failure: Failure;
      try {
        const message = await exchange.read(limit + waitMs);
        this.remember(message);
        return { message, exchange };
      } catch (error) {
        if (!(error instanceof AttemptFailed)) throw error;
        failure = error.failure;
      }
      signal?.throwIfAborted();
      this.remember(failure);
      if (failure.reason === "OUTCOME_UNKNOWN") inDoubt = "requestId" in body;
      // Any other refusal of a repeat says nothing about an earlier copy.
      if (failure.outcome === "aborted") inDoubt = false;
      if (failure.reason === "UNTRUSTED") untrusted.add(gateway);
      if (failure.retry !== "resend" || untrusted.size === this.#gateways.length) {
        throw giveUp(failure.reason, failure.message);
      }
      this.avoid(gateway);
      if (performance.now() - exchange.sentAt > limit / 2) {
        patience = Math.min(2 * patience, ATTEMPT_MS_MAX);
      }
      await backOff(failures);
      if (performance.now() >= deadline) throw giveUp("UNAVAILABLE", failure.message);
    }
  }

  remember({ epoch, session = "" }: Message): void {
    if (epoch) this.#epoch = epoch;
    const longer = session.length - this.#session.length;
    if (longer > 0 || (longer === 0 && session > this.#session)) this.#session = session;
  }

  avoid(gateway: Gateway): void {
    if (this.#gateways[this.#current] === gateway) {
      this.#current = (this.#current + 1) % this.#gateways.length;
    }
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    await Promise.all([...this.resources].map((resource) => resource.close()));
    for (const gateway of this.#gateways) gateway.close();
  }
}
