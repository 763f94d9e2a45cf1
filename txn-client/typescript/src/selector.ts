/** Chooses the gateway, without I/O. The clients in other languages follow the same rules. */

export const PROBE_MS = 2000;
const PROOFS_MIN = 3;
const PROOFS_MAX = 48;
/** A gateway that fails this soon after the client's return must pass twice as many probes. */
const RELAPSE_MS = 60_000;

/** Leaves a gateway that fails, and returns to a nearer one after consecutive good probes. */
export class Selector<G> {
  readonly #gateways: readonly G[];
  readonly #proofs = new Map<G, number>();
  readonly #required = new Map<G, number>();
  #index = 0;
  #returnedAt = -Infinity;
  #probeAt = -Infinity;
  #isSuspect = false;

  constructor(gateways: readonly G[]) {
    this.#gateways = gateways;
  }

  get current(): G {
    return this.#gateways[this.#index] as G;
  }

  failed(gateway: G, now: number): void {
    this.#proofs.delete(gateway);
    if (gateway !== this.current) return;
    const doubled = Math.min(2 * (this.#required.get(gateway) ?? PROOFS_MIN), PROOFS_MAX);
    this.#required.set(gateway, now - this.#returnedAt < RELAPSE_MS ? doubled : PROOFS_MIN);
    this.#index = (this.#index + 1) % this.#gateways.length;
    this.#returnedAt = -Infinity;
    this.#isSuspect = false;
  }

  /** A caller has stopped waiting. Only a probe can tell whether the gateway is at fault. */
  abandoned(gateway: G): void {
    this.#isSuspect ||= gateway === this.current && this.#gateways.length > 1;
  }

  proved(gateway: G, now: number): void {
    const index = this.#gateways.indexOf(gateway);
    if (index >= this.#index) return;
    const proofs = (this.#proofs.get(gateway) ?? 0) + 1;
    this.#proofs.set(gateway, proofs);
    if (proofs >= (this.#required.get(gateway) ?? PROOFS_MIN)) {
      this.#index = index;
      this.#returnedAt = now;
    }
  }

  /** Returns the gateways to probe now. */
  takeProbes(now: number): G[] {
    const due = this.#index + Number(this.#isSuspect);
    if (due === 0 || now < this.#probeAt) return [];
    this.#probeAt = now + PROBE_MS;
    this.#isSuspect = false;
    return this.#gateways.slice(0, due);
  }
}
