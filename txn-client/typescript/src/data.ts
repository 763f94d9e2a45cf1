/** Keys, values, ranges and rows, and their JSON forms. */
import { checkOptions, invalid } from "./errors.js";
import type { Fields, WirePart, WireRow } from "./messages.js";

/** A part of a tuple. A `number` must be a safe integer, and is read back as a `bigint`. */
export type Part = string | bigint | number | Uint8Array | boolean | { uuid: string };
export type Key = string | Uint8Array | readonly Part[];
export type Value = string | Uint8Array | bigint | number;

/** The keys that have the prefix, from `start` up to but excluding `end`. */
export interface Range {
  prefix?: Key;
  start?: Key;
  end?: Key;
}

export interface Row {
  key: Buffer;
  /** The key as a tuple, if it is one. */
  parts: Part[] | undefined;
  value: Buffer;
  version: bigint;
}

export interface PutOptions {
  /** Deletes the key this long after the commit. */
  ttlMs?: number;
  /** Deletes the key when this lease or lock ends. */
  lease?: { readonly id: string };
}

export const ROW_FORMAT = { binary: true, tuples: true };

export function isKey(keys: Key | Range): keys is Key {
  return typeof keys === "string" || keys instanceof Uint8Array || Array.isArray(keys);
}

export function encodeKey(key: Key, name = "Key"): Fields {
  if (typeof key === "string" || key instanceof Uint8Array) {
    return { [`binary${name}`]: encodeBytes(key) };
  }
  if (!isKey(key) || key.length === 0) {
    throw invalid("a key is a string, a Uint8Array, or an array with at least one part");
  }
  return { [`tuple${name}`]: key.map(encodePart) };
}

export function encodeRange(keys: Range): Fields {
  checkOptions(keys, "prefix", "start", "end");
  return {
    ...(keys.prefix !== undefined && encodeKey(keys.prefix, "Prefix")),
    ...(keys.start !== undefined && encodeKey(keys.start, "Start")),
    ...(keys.end !== undefined && encodeKey(keys.end, "End")),
  };
}

export function encodePut(key: Key, value: Value, options: PutOptions = {}): Fields {
  checkOptions(options, "ttlMs", "lease");
  const { ttlMs, lease } = options;
  if (lease !== undefined && !lease.id) throw invalid("lease: expected a Lease or a Lock");
  const isNumber = typeof value === "number" || typeof value === "bigint";
  return {
    ...encodeKey(key),
    binaryValue: encodeBytes(isNumber ? encodeNumber(value) : value),
    ttl: ttlMs === undefined ? undefined : encodeDuration(ttlMs),
    lease: lease?.id,
  };
}

export function encodeNumber(number: bigint | number): string {
  if (typeof number === "bigint" ? fits64Bits(number) : Number.isSafeInteger(number)) {
    return String(number);
  }
  throw invalid(`expected a safe integer or a 64-bit bigint, not ${number}`);
}

export function encodeDuration(ms: number): string {
  return `${Math.ceil(ms)}ms`;
}

function fits64Bits(number: bigint): boolean {
  return BigInt.asIntN(64, number) === number;
}

function checkText(text: string): string {
  // Buffer would replace it, so that different keys would collide.
  if (/\p{Surrogate}/u.test(text)) throw invalid("a string has an unpaired surrogate: use bytes");
  return text;
}

export function encodeBytes(data: string | Uint8Array): string {
  if (typeof data === "string") return Buffer.from(checkText(data)).toString("base64");
  if (data instanceof Uint8Array) return Buffer.from(data).toString("base64");
  throw invalid("a value is a string, a Uint8Array or an integer: serialize other values");
}

function encodePart(part: Part): WirePart {
  if (typeof part === "string") return { text: checkText(part) };
  if (typeof part === "boolean") return { boolean: part };
  if (typeof part === "number" || typeof part === "bigint") return { number: encodeNumber(part) };
  if (part instanceof Uint8Array) return { binary: encodeBytes(part) };
  if (typeof part?.uuid === "string") return { uuid: part.uuid };
  throw invalid("a tuple takes strings, integers, Uint8Arrays, booleans and { uuid }");
}

export function decodeBytes(base64: string): Buffer {
  return Buffer.from(base64, "base64");
}

export function decodeNumber(key: Key, value: Buffer | undefined): bigint {
  const text = value?.toString() ?? "0";
  if (/^[+-]?\d{1,20}$/.test(text) && fits64Bits(BigInt(text))) return BigInt(text);
  throw invalid(`the value of ${key} is not a 64-bit number`);
}

export function decodeRow(row: WireRow): Row {
  return {
    key: decodeBytes(row.binaryKey),
    parts: row.tupleKey?.map(decodePart),
    value: decodeBytes(row.binaryValue ?? ""),
    version: BigInt(row.version),
  };
}

function decodePart(part: WirePart): Part {
  if ("text" in part) return part.text;
  if ("number" in part) return BigInt(part.number);
  if ("binary" in part) return decodeBytes(part.binary);
  return "boolean" in part ? part.boolean : part;
}
