/** The writes of a transaction, and the form in which a large commit travels. */
import { decodeBytes } from "./data.js";
import type { Fields, WirePart } from "./messages.js";

/** A larger commit is sent as several lines, since a gateway limits the size of each. */
const REQUEST_BYTES_MAX = 4 << 20;
const LINE_BYTES = 1 << 20;

/** Finds the writes that concern a read, which keeps its request small. */
export class Writes {
  readonly all: Fields[] = [];
  /** A key is a string with one character for each byte. */
  readonly #ofKey = new Map<string, number[]>();
  readonly #ofRanges: number[] = [];

  add(write: Fields): void {
    let positions = this.#ofRanges;
    if (!write.deleteRange) {
      const key = keyOf(Object.values(write)[0] as Fields, "Key") ?? "";
      positions = this.#ofKey.get(key) ?? [];
      this.#ofKey.set(key, positions);
    }
    positions.push(this.all.length);
    this.all.push(write);
  }

  /** Returns those of the first `count` writes that may change the result of a read. */
  pending(call: string, request: Fields, count: number): Fields[] {
    if (count === 0) return [];
    const keys = call === "get" ? [...new Set(keysOf(request))] : this.#keysIn(request);
    return [...this.#ofRanges, ...keys.flatMap((key) => this.#ofKey.get(key) ?? [])]
      .filter((position) => position < count)
      .sort((a, b) => a - b)
      .map((position) => this.all[position] as Fields);
  }

  #keysIn(range: Fields): string[] {
    const prefix = keyOf(range, "Prefix") ?? "";
    const start = keyOf(range, "Start") ?? "";
    const end = keyOf(range, "End");
    return [...this.#ofKey.keys()].filter(
      (key) => key.startsWith(prefix) && key >= start && (end === undefined || key < end),
    );
  }
}

/** Returns the fields of a commit. Those of a large one are in `lines`. */
export function commitFields(unchanged: string[], writes: Fields[]): Fields {
  const lines = [...linesOf("unchanged", unchanged), ...linesOf("writes", writes)];
  if (sizeOf(lines) > REQUEST_BYTES_MAX) return { lines };
  return writes.length > 0 ? { unchanged, writes } : { unchanged };
}

export function sizeOf(lines: Buffer[]): number {
  return lines.reduce((sum, line) => sum + line.length, 0);
}

function* linesOf(name: string, entries: unknown[]): Generator<Buffer> {
  let texts: string[] = [];
  let size = 0;
  for (const [index, entry] of entries.entries()) {
    const text = JSON.stringify(entry);
    texts.push(text);
    size += text.length;
    if (size >= LINE_BYTES || index === entries.length - 1) {
      yield Buffer.from(`\n{"${name}":[${texts.join(",")}]}`);
      texts = [];
      size = 0;
    }
  }
}

function keysOf(request: Fields): string[] {
  return [
    ...(request.binaryKeys as string[]).map(characters),
    ...(request.tupleKeys as { parts: WirePart[] }[]).map((key) => tupleOf(key.parts)),
  ];
}

function keyOf(fields: Fields, name: string): string | undefined {
  const parts = fields[`tuple${name}`] as WirePart[] | undefined;
  const base64 = fields[`binary${name}`] as string | undefined;
  return parts ? tupleOf(parts) : base64 && characters(base64);
}

function characters(base64: string): string {
  return decodeBytes(base64).toString("latin1");
}

function tupleOf(parts: WirePart[]): string {
  return parts.map(partOf).join("");
}

/** Encodes a part of a tuple as the gateway does. */
function partOf(part: WirePart): string {
  const escaped = (bytes: string) => `${bytes.replaceAll("\0", "\0\xff")}\0`;
  const ofHex = (hex: string) => Buffer.from(hex, "hex").toString("latin1");
  if ("text" in part) return `\x01${escaped(Buffer.from(part.text).toString("latin1"))}`;
  if ("number" in part) {
    return `\x02${ofHex((BigInt(part.number) + 2n ** 63n).toString(16).padStart(16, "0"))}`;
  }
  if ("binary" in part) return `\x03${escaped(characters(part.binary))}`;
  if ("boolean" in part) return part.boolean ? "\x27" : "\x26";
  return `\x30${ofHex(part.uuid.replaceAll("-", ""))}`;
}
