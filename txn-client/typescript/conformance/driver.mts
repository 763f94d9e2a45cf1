/** Runs the commands of the conformance suite. Driver.java describes the protocol. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import * as meridian from "meridian-client";

type KeyText = string | string[];
type Command = Record<"id" | "on" | "lease" | "limit" | "timeout" | "ttl" | "wait", number> &
  Record<"op" | "gateways" | "user" | "password" | "ca" | "value" | "after" | "number", string> &
  Record<"forUpdate" | "reverse" | "keysOnly" | "snapshot", boolean> &
  Record<"key" | "prefix" | "start" | "end", KeyText> & { keys: KeyText[]; delimiter?: string };

const objects = new Map<number, unknown>();
const endings = new Map<number, (throws: boolean) => void>();
const thrown = new Error("thrown");

function reply(message: object): void {
  console.log(JSON.stringify(message));
}

function parsePart(text: string): meridian.Part {
  const content = text.slice(2);
  if (text[0] === "n") return BigInt(content);
  if (text[0] === "x") return Buffer.from(content, "hex");
  if (text[0] === "b") return content === "true";
  return text[0] === "u" ? { uuid: content } : content;
}

function formatPart(part: meridian.Part): string {
  if (part instanceof Uint8Array) return `x:${Buffer.from(part).toString("hex")}`;
  if (typeof part === "object") return `u:${part.uuid}`;
  return `${typeof part === "bigint" ? "n" : (typeof part)[0]}:${part}`;
}

function parseKey(key: KeyText): meridian.Key {
  return Array.isArray(key) ? key.map(parsePart) : key;
}

function formatRow(row: meridian.Row | meridian.Change | undefined): string {
  if (!row) return "absent";
  return `${row.parts?.map(formatPart) ?? row.key}${row.value ? `=${row.value}` : ""}`;
}

function formatLeader(leader: meridian.Leader | undefined): string {
  return leader ? `${leader.value}@${leader.token}` : "absent";
}

async function next<T>(iterable: unknown): Promise<T | undefined> {
  return (await (iterable as AsyncIterable<T>)[Symbol.asyncIterator]().next()).value;
}

async function execute(c: Command): Promise<unknown> {
  const on = objects.get(c.on);
  const [db, tx, lock] = [on as meridian.Client, on as meridian.Transaction, on as meridian.Lock];
  const key = parseKey(c.key);
  const keys = { prefix: parseKey(c.prefix), start: parseKey(c.start), end: parseKey(c.end) };
  const { limit, reverse, keysOnly, delimiter } = c;
  const ttlMs = c.ttl && c.ttl * 1000;
  const keep = (object: unknown) => void objects.set(c.id, object);
  switch (c.op) {
    case "connect": {
      const tls = c.ca ? { ca: readFileSync(c.ca) } : undefined;
      const options = { user: c.user, password: c.password, tls, timeoutMs: c.timeout * 1000 };
      return keep(await meridian.Client.connect(c.gateways, options));
    }
    case "get":
      return String((await (c.forUpdate ? tx.forUpdate : db).get(key)) ?? "absent");
    case "getNumber":
      return String(await db.getNumber(key));
    case "getRows":
      return (await db.getRows(...c.keys.map(parseKey))).map(formatRow);
    case "scan":
      return keep(db.scan(keys, { limit, reverse, keysOnly, delimiter }));
    case "take": {
      const rows = [];
      while (rows.length < c.limit) {
        const row = await next<meridian.Row>(on);
        if (!row) break;
        rows.push(formatRow(row));
      }
      return rows;
    }
    case "count":
      return String(await db.count(keys));
    case "estimate":
      return [await db.estimateSize(keys), ...(await db.splitPoints(keys, 2))].map(String);
    case "put":
      return db.put(key, c.value, { ttlMs, lease: objects.get(c.lease) as meridian.Lease });
    case "delete":
      return db.delete(key);
    case "add":
      return String(await db.add(key, BigInt(c.number)));
    case "deleteRange":
      return db.deleteRange(keys);
    case "transact":
      return db.transact(async (attempt) => {
        keep(attempt);
        reply({ id: c.id, attempt: true });
        if (await new Promise((resolve) => endings.set(c.id, resolve))) throw thrown;
      });
    case "require":
      return tx.require({ key, token: BigInt(c.number) });
    case "return":
    case "throw":
      return endings.get(c.on)?.(c.op === "throw");
    case "watch":
      return keep(await db.watch(key ?? keys, { snapshot: c.snapshot, after: c.after }));
    case "nextRevision": {
      const r = await next<meridian.Revision>(on);
      return r && { ...r, version: String(r.version), changes: r.changes.map(formatRow) };
    }
    case "lease":
      return keep(await db.lease(ttlMs));
    case "campaign":
      return keep(await db.campaign(key, c.value, { ttlMs }));
    case "tryLock":
      return keep(await db.tryLock(key, { ttlMs, waitMs: c.wait && c.wait * 1000 }));
    case "token":
      return String(lock?.token ?? "absent");
    case "held":
      return lock.held;
    case "awaitLost":
      return void (lock.signal.aborted || (await once(lock.signal, "abort")));
    case "leader":
      return formatLeader(await db.leader(key));
    case "observe":
      return keep(await db.observe(key));
    case "nextLeader":
      return formatLeader(await next(on));
    case "close":
      return db.close();
    default:
      throw new Error(`unknown command ${c.op}`);
  }
}

function reason(error: unknown): string {
  if (error instanceof meridian.MeridianError) return error.reason;
  if (error instanceof meridian.UnknownOutcomeError) return "UNKNOWN";
  return error === thrown ? "THROWN" : "BUG";
}

for await (const line of createInterface({ input: process.stdin })) {
  const command: Command = JSON.parse(line);
  execute(command).then(
    (result) => reply({ id: command.id, result: result ?? null }),
    (error) => reply({ id: command.id, error: reason(error), message: String(error) }),
  );
}
process.exit();
