/** Deadlines and cancellation. */
import { checkOptions, errorOf, invalid } from "./errors.js";

/** If either ends a write that has been sent, the call throws UnknownOutcomeError. */
export interface CallOptions {
  /** Limits the whole call, instead of the client's timeout. It then throws UnavailableError. */
  timeoutMs?: number;
  /** Cancels the call, which then throws the signal's reason. */
  signal?: AbortSignal;
}

export interface Limits {
  /** A time of `performance.now()`. */
  deadline?: number;
  signal?: AbortSignal;
}

/** Starts a call's timeout, and refuses unknown options. */
export function limitsOf(options: CallOptions = {}, ...others: string[]): Limits {
  if (typeof options === "number" && others.length === 0) return {}; // the index from Array.map
  checkOptions(options, ...others, "timeoutMs", "signal");
  const { timeoutMs = Infinity, signal } = options;
  if (typeof timeoutMs !== "number" || Number.isNaN(timeoutMs)) {
    throw invalid(`timeoutMs: expected a number, not ${timeoutMs}`);
  }
  if (signal && !signal.throwIfAborted) throw invalid("signal: expected an AbortSignal");
  return { deadline: performance.now() + timeoutMs, signal };
}

export function combine(a: Limits, b: Limits): Limits {
  return {
    deadline: Math.min(a.deadline ?? Infinity, b.deadline ?? Infinity),
    signal: a.signal && b.signal ? AbortSignal.any([a.signal, b.signal]) : (a.signal ?? b.signal),
  };
}

export function leftMs({ deadline = Infinity }: Limits): number {
  return Math.max(0, deadline - performance.now());
}

export function checkLimits(limits: Limits): void {
  limits.signal?.throwIfAborted();
  if (leftMs(limits) === 0) throw errorOf("UNAVAILABLE", "the call's timeout has passed");
}
