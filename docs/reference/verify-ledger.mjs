// Verifies an export or a proof as ledger-format.md specifies, without pruned chains or accepted signer sets.
// Usage: node verify-ledger.mjs TRUSTED_HEAD EXPORT_DIRECTORY|PROOF. Exits with 1 unless the input is valid.
import { createHash, createPublicKey, verify } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";

/** Hashes, keys and encodings are hexadecimal strings, which compare like their bytes. @typedef {string} Hex */
/** @typedef {ReturnType<Reader["head"]>} Head */
/** @typedef {ReturnType<Reader["range"]>} Range */
const MIB = 1 << 20;
const UNBOUNDED = "g"; // sorts after every key
/** @type {(condition: unknown, problem: string) => asserts condition} */
const check = (condition, problem) => { if (!condition) throw new Error(problem); };
const ascii = (/** @type {string} */ text) => Buffer.from(text).toString("hex");
const sha256 = (/** @type {Hex} */ data) => createHash("sha256").update(data, "hex").digest("hex");
const leaf = (/** @type {Hex} */ data) => sha256(`00${data}`);
const node = (/** @type {Hex} */ left, /** @type {Hex} */ right) => sha256(`01${left}${right}`);
const NO_SIGNERS = { epoch: 0, quorum: 1, keys: new Map(), hash: sha256("000000000000000100000000") };

class Reader {
  at = 0;
  constructor(/** @type {Buffer} */ data) { this.data = data; }
  more() { return this.at < this.data.length; }
  take(/** @type {number} */ n) { this.at += n; check(this.at <= this.data.length, "truncated"); return this.data.subarray(this.at - n, this.at); }
  hex(n = 32) { return this.take(n).toString("hex"); }
  i32(max = 2 ** 31 - 1) { const n = this.take(4).readUInt32BE(); check(n <= max, "limit exceeded"); return n; }
  i64() { const n = this.take(8).readBigInt64BE(); check(n >= 0, "negative number"); return n; }
  flag() { const [n] = this.take(1); check(n <= 1, "invalid flag"); return n === 1; }
  bytes(max = 8192) { return this.hex(this.i32(max)); }
  range() { return { start: this.bytes(), end: this.flag() ? this.bytes() : UNBOUNDED }; }
  txn() { return [...[8, 8, 8].map((n) => BigInt(`0x${this.hex(n)}`).toString(16)), this.take(4).readInt32BE()].join("-"); }
  /** @template T @param {number} max @param {() => T} read */
  list(max, read) { return Array.from({ length: this.i32(max) }, read); }
  path() { return this.list(64, () => this.hex()); }
  /** Adds the hash of the bytes that were read. @template T @param {typeof leaf} hash @param {() => T} read */
  hashed(hash, read) { const from = this.at; return { ...read(), hash: hash(this.data.toString("hex", from, this.at)) }; }
  /** @template T @param {number} max @param {() => [number | bigint, T]} read */
  sorted(max, read) {
    const entries = this.list(max, read);
    check(entries.every(([id], i) => i === 0 || entries[i - 1][0] < id), "not in ascending order");
    return new Map(entries);
  }
  byServer(/** @type {number} */ n) { return this.sorted(255, () => [this.i64(), this.hex(n)]); }
  signers() { return this.hashed(sha256, () => ({ epoch: this.i32(), quorum: this.i32(255), keys: this.byServer(32) })); }
  handover() { return this.hashed(sha256, () => ({ next: this.signers(), endorsements: this.byServer(64) })); }
  header() {
    check(this.data[this.at] === 1, "unknown version");
    return this.hashed(leaf, () => ({ version: this.hex(1), shard: this.i32(), height: this.i64(), closed: this.i64(),
      count: this.i32(65536), records: this.hex(), parent: this.hex(), history: this.hex(), signers: this.hex() }));
  }
  head() { return { handovers: this.list(65536, () => this.handover()), header: this.header(), signatures: this.byServer(64) }; }
  record() {
    const end = this.i32() + this.at;
    const record = this.hashed(leaf, () => this.fields(this.take(1)[0]));
    check(this.at === end, "wrong record length");
    return record;
  }
  fields(/** @type {number} */ type) {
    switch (type) {
      case 1: return { type, txn: this.txn(), ts: this.i64() };
      case 2: return { type, txn: this.txn() };
      case 3: return { type, txn: this.txn(), ts: this.i64(), completed: this.flag() };
      case 4: case 5: case 8: return { type, key: this.bytes(), ts: this.i64(), value: this.flag() ? this.bytes(MIB) : null };
      case 6: return { type, key: this.bytes(), ts: this.i64(), delta: this.hex(8) };
      case 7: case 10: return { type, range: this.range(), ts: this.i64() };
      case 9: return { type, ts: this.i64() };
      case 11: return { type, handover: this.handover() };
      default: throw new Error("unknown record type");
    }
  }
}

/** @template T @param {string} path @param {string} kind @param {number} limit @param {(file: Reader) => T} read */
function readFile(path, kind, limit, read) {
  check(statSync(path).isFile() && statSync(path).size <= limit, `${path} is not a file of at most ${limit} bytes`);
  const file = new Reader(readFileSync(path)), magic = `meridian-${kind}-1`;
  check(file.hex(magic.length) === ascii(magic), `${path} does not begin with ${magic}`);
  const result = read(file);
  check(!file.more(), `${path} has trailing bytes`);
  return result;
}
const readHeads = (/** @type {string} */ path) => readFile(path, "heads", 16 * MIB, (file) =>
  file.sorted(65536, () => { const head = file.head(); verifyHead(head); return [head.header.shard, head]; }));

class Frontier {
  size = 0n;
  /** @type {Hex[]} */ roots = [];
  add(/** @type {Hex} */ hash) {
    this.roots.push(hash);
    for (let n = this.size++; n & 1n; n >>= 1n) this.roots.push(this.roots.splice(-2).reduce(node));
  }
  root() { return this.size ? this.roots.reduceRight((right, left) => node(left, right)) : sha256(""); }
}

/** The root that an audit path leads to. @type {(hash: Hex, index: bigint, size: bigint, path: Hex[]) => Hex} */
function rootOf(hash, index, size, path) {
  check(index < size && (size === 1n) === (path.length === 0), "the path does not fit its tree");
  if (size === 1n) return hash;
  const left = 1n << BigInt((size - 1n).toString(2).length - 1), below = path.slice(0, -1), sibling = path[below.length];
  return index < left ? node(rootOf(hash, index, left, below), sibling) : node(sibling, rootOf(hash, index - left, size - left, below));
}

/** @type {(set: typeof NO_SIGNERS, signatures: Head["signatures"], message: Hex) => boolean} */
const accepts = (set, signatures, message) => signatures.size >= set.quorum && [...signatures].every(([server, signature]) =>
  set.keys.has(server) && verify(null, Buffer.from(message, "hex"), publicKey(set.keys.get(server)), Buffer.from(signature, "hex")));
const publicKey = (/** @type {Hex} */ key) =>
  createPublicKey({ format: "jwk", key: { kty: "OKP", crv: "Ed25519", x: Buffer.from(key, "hex").toString("base64url") } });

function verifyHead(/** @type {Head} */ { handovers, header, signatures }) {
  let set = NO_SIGNERS;
  for (const { next, endorsements } of handovers) {
    const message = ascii("meridian-handover-1") + header.shard.toString(16).padStart(8, "0") + set.hash + next.hash;
    check(new Set(next.keys.values()).size === next.keys.size && 2 * next.quorum > next.keys.size, "invalid signer set");
    check(next.epoch === set.epoch + 1 && (!endorsements.size || accepts(set, endorsements, message)), "invalid handover");
    set = next;
  }
  check(header.signers === set.hash && accepts(set, signatures, ascii("meridian-block-1") + header.hash), "invalid certificate");
}

/** Checks that verified heads, in ascending order of shards, are authentic. @param {Iterable<Head>} heads */
function authenticate(heads) {
  const lastSets = [...trusted.values()].map(({ handovers }) => handovers[handovers.length - 1].next);
  const known = new Set(lastSets.flatMap((set) => [...set.keys.values()]));
  for (const { handovers, header } of heads) {
    const prefix = trusted.get(header.shard)?.handovers ?? [], first = handovers[0].next;
    const knownQuorum = first.quorum - [...first.keys.values()].filter((key) => !known.has(key)).length;
    check(prefix.length || lastSets.some((set) => knownQuorum >= set.quorum), "a new shard has unknown signers");
    check(prefix.every(({ hash }, i) => hash === handovers[i]?.hash), "the signers differ from the trusted head's");
    check(handovers.slice(prefix.length || 1).every((later) => later.endorsements.size), "unendorsed signers");
    for (const { next } of handovers.slice(prefix.length)) for (const key of next.keys.values()) known.add(key);
  }
}

/** Returns the ranges that the shard has owned. @param {string} directory @param {Head} head */
function verifyChain(directory, { header: last, handovers }) {
  const history = new Frontier(), kept = trusted.get(last.shard)?.header, /** @type {Range[]} */ owned = [];
  let previous = { hash: "00".repeat(32), closed: 0n }, set = NO_SIGNERS;
  for (const name of segments(directory).filter((name) => Number.parseInt(name, 10) <= last.height)) readFile(`${directory}/${name}`, "segment", 4 * MIB, (file) => {
    check(BigInt(name.slice(0, 18)) === history.size && file.i64() === history.size && `${file.path()}` === `${history.roots}`, "misplaced segment");
    do {
      const from = file.at, header = file.header(), records = new Frontier(), place = `shard s${last.shard}, block ${history.size}`;
      while (records.size < header.count) {
        const { type, hash, ts = 0n, range, handover } = file.record();
        if (type === 10 && range) owned.push(range);
        check(type === 2 || type > 7 || ts > previous.closed, `${place}: backdated record`);
        check(!handover || handovers.some((known) => known.hash === handover.hash), `${place}: the head lacks a handover`);
        set = handover?.next ?? set;
        records.add(hash);
      }
      check(header.records === records.root() && header.signers === set.hash && file.at - from <= 2 * MIB, `${place}: wrong records`);
      check(header.shard === last.shard && header.height === history.size && header.closed >= previous.closed, `${place}: wrong header`);
      check(header.parent === previous.hash && header.history === history.root(), `${place}: does not continue the chain`);
      check(header.height !== kept?.height || header.hash === kept.hash, `${place}: differs from the trusted head`);
      history.add(header.hash);
      previous = header;
    } while (file.more());
  });
  check(previous.hash === last.hash, `shard s${last.shard} does not end at its head`);
  return owned;
}
const segments = (/** @type {string} */ directory) => readdirSync(directory).filter((name) => /^\d{18}\.blocks$/.test(name)).sort();
/** @type {(ranges: Range[], wanted: Range) => boolean} */
const covers = (ranges, { start, end }) => end <= ranges.toSorted((a, b) => (a.start < b.start ? -1 : 1))
  .reduce((reached, range) => (range.start <= reached && reached < range.end ? range.end : reached), start);

function verifyExport(/** @type {string} */ directory) {
  const heads = readHeads(`${directory}/head`), height = (/** @type {number} */ shard) => heads.get(shard)?.header.height ?? -1;
  authenticate(heads.values());
  for (const { header } of trusted.values()) check(header.height <= height(header.shard), `shard s${header.shard} lacks the trusted head`);
  for (const shard of existsSync(`${directory}/incomplete`) ? [] : readdirSync(directory).filter((name) => /^s[1-9]\d{0,8}$/.test(name)))
    check(segments(`${directory}/${shard}`).every((name) => Number.parseInt(name, 10) <= height(+shard.slice(1))), `shard ${shard} has unsigned blocks`);
  const owned = [...heads].map(([shard, head]) => verifyChain(`${directory}/s${shard}`, head));
  check(covers(owned.flatMap((own) => own.slice(-1)), { start: "", end: UNBOUNDED }), "a shard is missing");
  check(owned.every((own, s) => own.slice(1).every((range, i) => covers([own[i], ...owned.toSpliced(s, 1).flat()], range))), "a merged shard is missing");
  return { shards: heads.size };
}

function verifyProof(/** @type {Reader} */ file) {
  const [record, index, recordPath, header, historyPath, head] = [file.record(), file.i32(), file.path(), file.header(), file.path(), file.head()];
  const last = head.header, kept = trusted.get(last.shard), older = kept?.handovers ?? [];
  check(record.type <= 4 && header.shard === last.shard, "the record proves nothing");
  check(rootOf(record.hash, BigInt(index), BigInt(header.count), recordPath) === header.records, "the block lacks the record");
  check(header.hash === last.hash ? !historyPath.length : rootOf(header.hash, header.height, last.height, historyPath) === last.history, "the chain lacks the block");
  head.handovers.unshift(...older.slice(0, head.handovers.length ? head.handovers[0].next.epoch - 1 : older.findIndex(({ next }) => next.hash === last.signers) + 1));
  verifyHead(head);
  authenticate([head]);
  const anchor = [header, last].find(({ height }) => height === kept?.header.height);
  check(!anchor || anchor.hash === kept?.header.hash, "the chain differs from the trusted head");
  return { ...record, shard: header.shard, basis: anchor ? "head" : "signatures" };
}

check(process.argv.length === 4, "usage: node verify-ledger.mjs TRUSTED_HEAD EXPORT_DIRECTORY|PROOF");
const trusted = readHeads(process.argv[2]), input = process.argv[3];
console.log(statSync(input).isDirectory() ? verifyExport(input) : readFile(input, "proof", 2 * MIB, verifyProof));
