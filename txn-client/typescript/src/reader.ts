import {
  decodeNumber,
  decodeRow,
  encodeBytes,
  encodeKey,
  encodeRange,
  isKey,
  type Key,
  type Range,
  ROW_FORMAT,
  type Row,
} from "./data.js";
import { type CallOptions, type Limits, limitsOf } from "./limits.js";
import type { Fields, ReadResponses } from "./messages.js";

// The first page is small, since it may be all that the caller wants.
const FIRST_PAGE_ROWS_MAX = 1000;
const PAGE_ROWS_MAX = 10_000;

export type Read = <C extends keyof ReadResponses>(
  call: C,
  request: Fields,
) => Promise<ReadResponses[C]>;

export interface ScanOptions extends CallOptions {
  /** The total number of rows. */
  limit?: number;
  reverse?: boolean;
  keysOnly?: boolean;
  /**
   * Lists the range like a directory. Each key is cut after the first delimiter that follows the
   * range's prefix, and appears once, without a value.
   */
  delimiter?: string | Uint8Array;
}

/** The reads of a client or a transaction. */
export class Reader {
  readonly #begin: (limits: Limits) => Read;
  readonly #level: string | undefined;

  /** @param begin returns the function that sends the requests of one read */
  constructor(begin: (limits: Limits) => Read, level?: string) {
    this.#level = level;
    this.#begin = begin;
  }

  /** Returns a value, or undefined if the key is absent. */
  async get(key: Key, options?: CallOptions): Promise<Buffer | undefined> {
    return (await this.#getRows([key], options))[0]?.value;
  }

  /** Returns a counter. An absent key counts as 0. */
  async getNumber(key: Key, options?: CallOptions): Promise<bigint> {
    return decodeNumber(key, await this.get(key, options));
  }

  /** Reads up to 1,000 keys at once, and returns the row or undefined for each. */
  getRows(...keys: Key[] | [...Key[], CallOptions]): Promise<(Row | undefined)[]> {
    const last = keys.at(-1);
    return last && typeof last === "object" && !isKey(last as Key)
      ? this.#getRows(keys.slice(0, -1) as Key[], last as CallOptions)
      : this.#getRows(keys as Key[]);
  }

  async #getRows(keys: Key[], options?: CallOptions): Promise<(Row | undefined)[]> {
    const forms = keys.map((key) => encodeKey(key));
    const plain = forms.filter((form) => !form.tupleKey);
    const tuples = forms.filter((form) => form.tupleKey);
    const { rows, found } = await this.#begin(limitsOf(options))("get", {
      ...ROW_FORMAT,
      reads: this.#level,
      binaryKeys: plain.map((form) => form.binaryKey),
      tupleKeys: tuples.map((form) => ({ parts: form.tupleKey })),
    });
    const existing = [...plain, ...tuples].filter((_, i) => found[i]);
    const byForm = new Map(rows.map((row, i) => [existing[i], decodeRow(row)]));
    return forms.map((form) => byForm.get(form));
  }

  /**
   * Iterates over a range, and fetches pages as needed. A client's scan shows one snapshot.
   * A transaction's scan shows the writes that precede this call.
   */
  scan(keys: Range, options: ScanOptions = {}): AsyncGenerator<Row, void> {
    const limits = limitsOf(options, "limit", "reverse", "keysOnly", "delimiter");
    const { reverse, keysOnly, delimiter } = options;
    const request = {
      ...encodeRange(keys),
      ...ROW_FORMAT,
      reverse,
      keysOnly,
      binaryDelimiter: delimiter === undefined ? undefined : encodeBytes(delimiter),
      reads: this.#level,
    };
    return scanPages(this.#begin(limits), request, options.limit ?? Infinity);
  }

  /** Counts the keys of a range. */
  async count(keys: Range, options?: CallOptions): Promise<number> {
    const read = this.#begin(limitsOf(options));
    const request: Fields = { ...encodeRange(keys), reads: this.#level };
    let total = 0;
    do {
      const page = await read("count", request);
      total += Number(page.count);
      request.after = page.next;
    } while (request.after);
    return total;
  }
}

async function* scanPages(read: Read, request: Fields, limit: number): AsyncGenerator<Row, void> {
  for (let left = limit; left !== 0;) {
    const most = request.after ? PAGE_ROWS_MAX : FIRST_PAGE_ROWS_MAX;
    const size = { limit: Math.min(left, most), limitIsTotal: left <= most };
    const page = await read("scan", { ...request, ...size });
    yield* page.rows.map(decodeRow);
    if (!page.next) return;
    request.after = page.next;
    left -= page.rows.length;
  }
}
