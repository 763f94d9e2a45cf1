/** A call failed, and had no effect. */
export class MeridianError extends Error {
  override readonly name: string = this.constructor.name;

  /** @param reason a name such as PERMISSION_DENIED */
  constructor(
    readonly reason: string,
    message: string,
  ) {
    super(`${reason}: ${message}`);
  }
}

/** Other transactions kept changing what this one had read. */
export class ConflictError extends MeridianError {}

/** No gateway could serve the call in time. */
export class UnavailableError extends MeridianError {}

/** The call required a lock or a lease that has ended. */
export class LostError extends MeridianError {}

/**
 * A write may have been applied, or may still be. Repeating it could apply it twice.
 * This is not a MeridianError, so that a handler of failures cannot mistake it for one.
 */
export class UnknownOutcomeError extends Error {
  override readonly name = "UnknownOutcomeError";
}

const KINDS: Record<string, typeof MeridianError> = {
  CONDITION_FAILED: ConflictError,
  UNAVAILABLE: UnavailableError,
  LEASE_ENDED: LostError,
  LOCK_LOST: LostError,
};

export function errorOf(reason: string, message: string): MeridianError {
  return new (KINDS[reason] ?? MeridianError)(reason, message);
}

export function invalid(message: string): MeridianError {
  return new MeridianError("INVALID_ARGUMENT", message);
}

/** Refuses a misspelled option, which plain JavaScript would silently ignore. */
export function checkOptions(options: object, ...known: string[]): void {
  if (typeof options !== "object" || Symbol.iterator in options) {
    throw invalid(`expected an object with ${known.join(", ")}`);
  }
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown !== undefined) throw invalid(`unknown option ${unknown}: use ${known.join(", ")}`);
}
