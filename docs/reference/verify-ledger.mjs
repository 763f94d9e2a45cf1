// Verifies an export as ledger-format.md specifies, without pruned chains or accepted signer sets.
// Exits with 1 unless the export is valid.
// Hashes, keys and encodings are hexadecimal strings, which compare like their bytes.
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { parseArgs } from "node:util";

const MIB = 1 << 20;
const UNBOUNDED = "g"; // sorts after every key
const USAGE = `usage: node verify-ledger.mjs [--through TIME] [--retired SHARD]... TRUSTED_HEAD EXPORT_DIRECTORY
       node verify-ledger.mjs --vectors FILE`;
const ascii = (text) => Buffer.from(text).toString("hex");
const sha256 = (data) => createHash("sha256").update(data, "hex").digest("hex");
const leaf = (data) => sha256(`00${data}`);
const node = (left, right) => sha256(`01${left}${right}`);
const NO_SIGNERS = { epoch: 0, quorum: 1, keys: new Map(), hash: sha256("000000000000000100000000") };

function check(condition, problem) {
  if (!condition) throw new Error(problem);
}

class Reader {
  at = 0;
  constructor(path, kind, limit) {
    check(statSync(path).isFile() && statSync(path).size <= limit, `${path} is not a file of at most ${limit} bytes`);
    this.data = readFileSync(path);
    const magic = `meridian-${kind}-1`;
    check(this.hex(magic.length) === ascii(magic), `${path} does not begin with ${magic}`);
  }
  hex(size = 32) {
    this.at += size;
    check(this.at <= this.data.length, "truncated");
    return this.data.toString("hex", this.at - size, this.at);
  }
  integer(size, max) {
    const value = BigInt(`0x${this.hex(size)}`);
    check(value <= max, "limit exceeded");
    return value;
  }
  hashed(hash, read) {
    const from = this.at;
    return { ...read(), hash: hash(this.data.toString("hex", from, this.at)) };
  }
  more = () => this.at < this.data.length;
  i32 = (max = 2 ** 31 - 1) => Number(this.integer(4, max));
  i64 = () => this.integer(8, 2n ** 63n - 1n);
  flag = () => this.integer(1, 1) === 1n;
  bytes = (max = 8192) => this.hex(this.i32(max));
  value = () => (this.flag() ? this.bytes(2 * MIB) : null);
  range = () => ({ start: this.bytes(), end: this.flag() ? this.bytes() : UNBOUNDED });
  list = (max, read) => Array.from({ length: this.i32(max) }, read);
  byServer = (size) => sortedMap(this.list(255, () => [this.i64(), this.hex(size)]));
  signers = () => this.hashed(sha256, () => ({ epoch: this.i32(), quorum: this.i32(255), keys: this.byServer(32) }));
  handover = () => ({ next: this.signers(), endorsements: this.byServer(64) });
  head = () => ({ handovers: this.list(65536, this.handover), header: this.header(), signatures: this.byServer(64) });
  header() {
    check(this.data[this.at] === 1, "unknown version");
    return this.hashed(leaf, () => ({
      version: this.hex(1), shard: this.i32(), height: this.i64(), closed: this.i64(), count: this.i32(65536),
      records: this.hex(), parent: this.hex(), history: this.hex(), signers: this.hex(),
    }));
  }
  record() {
    const end = this.i32() + this.at;
    const record = this.hashed(leaf, () => this.fields());
    check(this.at === end, "wrong record length");
    return record;
  }
  fields() {
    switch (Number(this.integer(1, 255))) {
      case 1: return { txn: this.hex(28), commit: this.i64() };
      case 2: return { txn: this.hex(28) };
      case 3: return { txn: this.hex(28), commit: this.i64(), completed: this.flag() };
      case 4: case 5: return { key: this.bytes(), commit: this.i64(), value: this.value() };
      case 6: return { key: this.bytes(), commit: this.i64(), delta: this.hex(8) };
      case 7: return { deleted: this.range(), commit: this.i64() };
      case 8: return { key: this.bytes(), ts: this.i64(), value: this.value() };
      case 9: return { endsBase: true, ts: this.i64() };
      case 10: return { owns: this.range(), ts: this.i64() };
      case 11: return { handover: this.handover() };
      case 12: return { txn: this.hex(28), commit: this.i64(), user: this.bytes(MIB) };
      default: throw new Error("unknown record type");
    }
  }
}

function sortedMap(entries) {
  check(entries.every(([id], i) => i === 0 || entries[i - 1][0] < id), "not in ascending order");
  return new Map(entries);
}

class Frontier {
  size = 0n;
  roots = [];
  add(hash) {
    this.roots.push(hash);
    for (let n = this.size++; n & 1n; n >>= 1n) this.roots.push(this.roots.splice(-2).reduce(node));
  }
  root = () => (this.size ? this.roots.reduceRight((right, left) => node(left, right)) : sha256(""));
}

// Ed25519 with the cofactor. Node's own `verify` omits it, and so gives other verdicts. A point is [X, Y, Z, T].
const P = 2n ** 255n - 19n, L = 2n ** 252n + 27742317777372353535851937790883648493n;
const mod = (n) => ((n % P) + P) % P;
const power = (n, e) => (e ? mod(power(mod(n * n), e >> 1n) * (e & 1n ? n : 1n)) : 1n);
const littleEndian = (hex) => BigInt(`0x${Buffer.from(hex, "hex").reverse().toString("hex")}`);
const D = mod(-121665n * power(121666n, P - 2n)), NEUTRAL = [0n, 1n, 1n, 0n], BASE = decodePoint(`58${"66".repeat(31)}`);

function decodePoint(hex) {
  const y = littleEndian(hex) % 2n ** 255n, sign = littleEndian(hex) >> 255n;
  const square = mod((y * y - 1n) * power(D * y * y + 1n, P - 2n));
  let x = power(square, (P + 3n) / 8n);
  if (mod(x * x) !== square) x = mod(x * power(2n, (P - 1n) / 4n));
  if (y >= P || mod(x * x) !== square || (x === 0n && sign)) return null;
  if ((x & 1n) !== sign) x = P - x;
  return [x, y, 1n, mod(x * y)];
}

function plus([x1, y1, z1, t1], [x2, y2, z2, t2]) {
  const a = (y1 - x1) * (y2 - x2), b = (y1 + x1) * (y2 + x2), c = 2n * D * mod(t1 * t2), d = 2n * z1 * z2;
  return [(b - a) * (d - c), (d + c) * (b + a), (d - c) * (d + c), (b - a) * (b + a)].map(mod);
}

function times(n, point) {
  if (n === 0n) return NEUTRAL;
  const even = times(n >> 1n, plus(point, point));
  return n & 1n ? plus(even, point) : even;
}
const isSame = (p, q) => [0, 1].every((i) => mod(p[i] * q[2] - q[i] * p[2]) === 0n);

function hasSigned(key, message, signature) {
  const a = decodePoint(key), r = decodePoint(signature.slice(0, 64)), s = littleEndian(signature.slice(64));
  if (!a || !r || s >= L || isSame(times(8n, a), NEUTRAL)) return false;
  const k = littleEndian(createHash("sha512").update(signature.slice(0, 64) + key + message, "hex").digest("hex")) % L;
  return isSame(times(8n * s, BASE), times(8n, plus(r, times(k, a))));
}

function checkVectors(path) {
  const vectors = readFileSync(path, "utf8").split("\n").filter((line) => /^\w/.test(line));
  for (const vector of vectors) {
    const [verdict, key, message, signature] = vector.split(" ");
    check(hasSigned(key, message, signature) === (verdict === "valid"), `wrong verdict: ${vector}`);
  }
  console.log(`${vectors.length} vectors have the expected verdicts`);
}

function checkSignatures(set, signatures, message) {
  check(signatures.size >= set.quorum, "too few signatures");
  for (const [server, signature] of signatures) {
    check(set.keys.has(server), "unknown signer");
    check(hasSigned(set.keys.get(server), message, signature), "false signature");
  }
}
const checkEndorsements = (shard, set, { next, endorsements }) => endorsements.size && checkSignatures(
  set, endorsements, ascii("meridian-handover-1") + shard.toString(16).padStart(8, "0") + set.hash + next.hash);
const matches = (own, old) => own?.next.hash === old.next.hash && (own.endorsements.size || !old.endorsements.size);

function readVerifiedHeads(path) {
  const file = new Reader(path, "heads", 16 * MIB), heads = file.list(65536, file.head);
  check(!file.more(), `${path} has trailing bytes`);
  for (const { handovers, header, signatures } of heads) {
    let set = NO_SIGNERS;
    for (const { next, endorsements } of handovers) {
      check(new Set(next.keys.values()).size === next.keys.size, "duplicate keys");
      check(next.epoch === set.epoch + 1 && 2 * next.quorum > next.keys.size, "invalid signer set");
      checkEndorsements(header.shard, set, { next, endorsements });
      set = next;
    }
    check(header.signers === set.hash, "the header names another signer set");
    checkSignatures(set, signatures, ascii("meridian-block-1") + header.hash);
  }
  return sortedMap(heads.map((head) => [head.header.shard, head]));
}

function authenticate(heads, trusted) {
  const lastSets = [...trusted.values()].map(({ handovers }) => handovers.at(-1).next);
  const known = new Set(lastSets.flatMap((set) => [...set.keys.values()]));
  for (const [shard, { handovers }] of heads) {
    const prefix = trusted.get(shard)?.handovers ?? [], first = handovers[0].next;
    const knownQuorum = first.quorum - [...first.keys.values()].filter((key) => !known.has(key)).length;
    check(prefix.length || lastSets.some((set) => knownQuorum >= set.quorum), "a new shard has unknown signers");
    check(prefix.every((old, i) => matches(handovers[i], old)), "the signers differ from the trusted head's");
    check(handovers.slice(prefix.length || 1).every((later) => later.endorsements.size), "unendorsed signers");
    for (const { next } of handovers.slice(prefix.length)) for (const key of next.keys.values()) known.add(key);
  }
}

function verifyChain(shard, { header: last, handovers }, kept) {
  const history = new Frontier();
  const chain = { shard, kept, owned: [], keptOwned: [], oldestNewCommit: Infinity, newestCommit: 0n, closed: 0n };
  const expect = (condition, problem) => check(condition, `shard s${shard}, block ${history.size}: ${problem}`);
  let previous = { hash: "00".repeat(32), closed: 0n }, set = NO_SIGNERS;
  for (const name of segments(shard).filter((name) => parseInt(name, 10) <= last.height)) {
    const file = new Reader(`${directory}/s${shard}/${name}`, "segment", 4 * MIB);
    expect(BigInt(name.slice(0, 18)) === history.size && file.i64() === history.size, "misplaced segment");
    expect(file.list(64, () => file.hex()).join() === history.roots.join(), "wrong frontier");
    do {
      const from = file.at, header = file.header(), records = new Frontier();
      while (records.size < header.count) {
        const { hash, commit = Infinity, owns, endsBase, handover } = file.record();
        expect(commit > previous.closed, "backdated record");
        expect(!handover || handovers.some((own) => matches(own, handover)), "the head lacks a handover");
        if (handover) checkEndorsements(shard, set, handover);
        if (header.height > (kept?.height ?? -1) && commit < chain.oldestNewCommit) chain.oldestNewCommit = commit;
        if (commit !== Infinity && commit > chain.newestCommit) chain.newestCommit = commit;
        if (owns) chain.owned.push(owns);
        if (endsBase || (owns && !hasKeys(chain.owned[0]))) chain.closed = last.closed;
        set = handover?.next ?? set;
        records.add(hash);
      }
      expect(header.records === records.root() && file.at - from <= 3 * MIB, "wrong records");
      expect(header.shard === shard && header.height === history.size && header.signers === set.hash, "wrong header");
      expect(header.closed >= previous.closed, "the closed timestamp decreases");
      expect(header.parent === previous.hash && header.history === history.root(), "does not continue the chain");
      expect(header.height !== kept?.height || header.hash === kept.hash, "differs from the trusted head");
      if (header.hash === kept?.hash) chain.keptOwned = [...chain.owned];
      history.add(header.hash);
      previous = header;
    } while (file.more());
  }
  expect(previous.hash === last.hash, "the chain does not end at its head");
  return chain;
}

const segments = (shard) => readdirSync(`${directory}/s${shard}`).filter((f) => /^\d{18}\.blocks$/.test(f)).sort();
const covers = (ranges, { start, end }) => end <= ranges.toSorted((a, b) => (a.start < b.start ? -1 : 1))
  .reduce((reached, range) => (range.start <= reached && reached < range.end ? range.end : reached), start);
// Takes each shard's successive ranges. Every key needs a last owner, and every acquired key a source.
const hasAllShards = (owned) => covers(owned.flatMap((own) => own.slice(-1)), { start: "", end: UNBOUNDED }) &&
  owned.every((own, s) => own.slice(1).every((range, i) => covers([own[i], ...owned.toSpliced(s, 1).flat()], range)));

const hasKeys = (range) => range?.start < range?.end;
const timeOf = (ts) => new Date(Number(ts >> 16n));

// Returns the chain that closes the earliest time, among those whose shards may have further commits.
function shortestOpenChain(chains, retired) {
  const open = chains.filter(({ shard, owned }) => {
    const last = owned.at(-1), higher = chains.filter((other) => other.shard > shard);
    if (retired.includes(`s${shard}`)) {
      const hasFirstKey = ({ start, end }) => start <= last.start && last.start < end;
      check(!hasKeys(last) || higher.some((other) => other.owned.some(hasFirstKey)), `shard s${shard} is not retired`);
      return false;
    }
    const mayHaveHeir = higher.some((other) => other.owned.some(hasKeys));
    return !last || hasKeys(last) || (owned.length === 1 && mayHaveHeir);
  });
  return open.reduce((shortest, chain) => (chain.closed < shortest.closed ? chain : shortest));
}

const TEXT = { type: "string" };
const { values: { through = "1970-01-01T00:00:00Z", retired = [], vectors }, positionals } =
  parseArgs({ allowPositionals: true, options: { through: TEXT, retired: { ...TEXT, multiple: true }, vectors: TEXT } });
check(positionals.length === (vectors ? 0 : 2), USAGE);
if (vectors) {
  checkVectors(vectors);
  process.exit();
}
check(/T.*(Z|[+-]\d\d:\d\d)$/.test(through) && Date.parse(through) >= 0, "--through expects a time such as 2026-01-01T00:00:00Z");
const [trustedFile, directory] = positionals;
const trusted = readVerifiedHeads(trustedFile), heads = readVerifiedHeads(`${directory}/head`);
const height = (shard) => heads.get(shard)?.header.height ?? -1;
authenticate(heads, trusted);
for (const [s, { header }] of trusted) check(header.height <= height(s), `shard s${s} lacks the trusted head`);
for (const folder of readdirSync(directory).filter((name) => /^s[1-9]\d{0,8}$/.test(name))) {
  const shard = Number(folder.slice(1)), isSigned = segments(shard).every((f) => parseInt(f, 10) <= height(shard));
  check(isSigned || existsSync(`${directory}/incomplete`), `shard s${shard} has unsigned blocks`);
}
check([...heads.keys()].every((s) => s <= Math.max(...trusted.keys()) || heads.has(s - 1)), "a shard may be missing");
const chains = [...heads].map(([shard, head]) => verifyChain(shard, head, trusted.get(shard)?.header));
check(hasAllShards(chains.map((chain) => chain.owned)), "a shard is missing");
if (hasAllShards(chains.map((chain) => chain.keptOwned))) {
  const owners = chains.filter(({ keptOwned }) => hasKeys(keptOwned.at(-1)));
  check(chains.every((chain) => owners.some(({ kept }) => chain.oldestNewCommit > kept.closed)), "backdated record");
}
const shortest = shortestOpenChain(chains, retired), complete = timeOf(shortest.closed).toISOString();
check(Date.parse(through) <= timeOf(shortest.closed), `shard s${shortest.shard} is complete only through ${complete}`);
console.log(`verified: the export continues ${trustedFile}`);
console.log(`all shards are complete through ${complete}`);
const ahead = chains.filter((chain) => chain.newestCommit > shortest.closed).map((chain) => `s${chain.shard}`);
if (ahead.length) {
  console.warn(`warning: later commits in [${ahead.join(", ")}] are not verified, ` +
    `because shard s${shortest.shard} ends at that time and may lack parts of them`);
}
