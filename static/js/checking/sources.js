// Where what is checked comes from: a server, or files somebody saved. Both give the same things:
// form(), part(part), checkpoint(), keys(), handovers(), inclusion(size), began(size, root, checkpoint),
// witnesses(), redactionOf(index, name), copyOf(index, name), successor(), readable(form), at(log, index);
// `whole`: what it does not have is not there.
import { Fault, joined, objectOf, same, sha256, unhex } from "./bytes.js";
import { isExtension, rootFromTiles } from "./merkle.js";
import { ledgerAgrees, pageAgrees } from "./readable.js";

const PATIENCE = 20000; // milliseconds for one answer

/** A server that shows the log at the addresses of docs/reference/log-format.md. */
export class Server {
  constructor(base, log, index) {
    Object.assign(this, { base, log, index, whole: true });
  }
  /** The same for another entry. */
  at(log, index) {
    return new Server(this.base, log, index);
  }
  async form(index = this.index, log = this.log) {
    return objectOf(await this.text(`/disclosures/${log}/${index}.json`));
  }
  /** Which entry names a part as withheld, {log, index}; null when the server knows none. */
  async redactionOf(index, name) {
    return objectOf(await this.text(`/disclosures/${this.log}/${index}/withheld.json`)).parts?.[name] ?? null;
  }
  copyOf(index, name) {
    return this.redactionOf(index, name);
  }
  /** Key lines of the witnesses this log names. */
  witnesses() {
    return this.text(`/log/${this.log}/witnesses`);
  }
  /** The log that goes on from this one, by its id; null while this one is written. */
  async successor() {
    const logs = JSON.parse(await this.text("/log"));
    const next = logs.find((one) => one.id === this.log)?.successor;
    return typeof next === "string" && /^[\w-]+$/.test(next) ? next : null;
  }
  /** A server shows the log; what else it shows is not held against it here. */
  readable() {
    return [];
  }
  async part(part) {
    return new Uint8Array(
      await (await this.get(`/disclosures/${this.log}/${this.index}/${partPath(part)}`)).arrayBuffer(),
    );
  }
  checkpoint() {
    return this.text(`/log/${this.log}/checkpoint`);
  }
  keys() {
    return this.text(`/log/${this.log}/key`);
  }
  /** What shows that each key handed over to the next; a server of an earlier version has none to give. */
  async handovers() {
    const said = await this.text(`/log/${this.log}/handovers`).catch((fault) => {
      throw fault.word === "absent" ? new Fault("open", "keyNotGiven") : fault;
    });
    return objectOf(said).handovers;
  }
  async inclusion(size) {
    return objectOf(await this.text(`/log/${this.log}/proof/inclusion?index=${this.index}&size=${size}`));
  }
  /** Whether the log begins with a tree of `size` and `root`, by a consistency proof. */
  async began(size, root, checkpoint) {
    const said = objectOf(await this.text(`/log/${this.log}/proof/consistency?from=${size}&to=${checkpoint.size}`));
    return isExtension(size, root, checkpoint.size, checkpoint.root, hashesOf(said.proof));
  }
  async text(path) {
    return (await this.get(path)).text();
  }
  async get(path) {
    const patience = new AbortController();
    const bell = setTimeout(() => patience.abort(), PATIENCE);
    let answer;
    try {
      answer = await fetch(this.base + path, { signal: patience.signal, credentials: "omit", cache: "no-store" });
    } catch {
      throw new Fault("open", "unreachable");
    } finally {
      clearTimeout(bell);
    }
    if (answer.status === 404 || answer.status === 410) throw new Fault("bad", "absent", { path });
    if (!answer.ok) throw new Fault("open", "unreachable");
    return answer;
  }
}

/** Files of an evidence bundle: `files` maps a path to bytes; a path may miss its beginning. */
export class Saved {
  constructor(files, log, index) {
    Object.assign(this, { files, log, index });
    const manifests = [...files.keys()].filter((path) => /(^|\/)manifest\.json$/.test(path));
    this.whole = manifests.length > 0;
    this.folders = manifests.map((path) => path.slice(0, -"manifest.json".length)); // "" in a ZIP
  }
  at(log, index) {
    return new Saved(this.files, log, index);
  }
  async form(index = this.index, log = this.log) {
    return objectOf(await this.text(`disclosures/${index}.json`, log));
  }
  part(part) {
    return this.bytes(`parts/${this.index}/${partPath(part).replace(/^.*\//, "")}`);
  }
  /** A log's one checkpoint in a bundle; the cosignatures beside it (FILE.zip.cosignatures) are the newest log's. */
  async checkpoint() {
    const beside = (await this.successor()) ? [] : [...this.files].filter(([path]) => path.endsWith(".cosignatures"));
    return (await this.text("checkpoint")) + beside.map(([, bytes]) => new TextDecoder().decode(bytes)).join("");
  }
  keys() {
    return this.text("key");
  }
  /** A bundle has them where a key was replaced; one of an earlier version only says that it was. */
  async handovers() {
    const said = await this.text("handovers.json").catch(() => null);
    if (said !== null) return objectOf(said).handovers;
    if (this.told("log.key_added").some(({ log }) => log === this.log)) throw new Fault("open", "keyNotGiven");
    return [];
  }
  async inclusion() {
    return objectOf(await this.text(`proofs/${this.index}.json`));
  }
  /** Whether the log began with a tree of `size` and `root`: both roots made again out of the tiles. */
  async began(size, root, checkpoint) {
    const tile = (level, number) => this.tile(level, number);
    const now = await rootFromTiles(checkpoint.size, tile);
    if (!same(now, checkpoint.root)) return false;
    return same(await rootFromTiles(size, tile), root);
  }
  /** The redaction in force among the files that names a part as withheld, {log, index}; null when there is none. */
  redactionOf(index, name) {
    const overturned = this.told("redaction.appeal_decided").filter(({ facts }) => facts.upheld);
    const found = this.told("redaction").find(
      ({ log, facts }) =>
        facts.index === index &&
        (facts.log ?? log) === this.log &&
        facts.parts?.includes(name) &&
        !overturned.some((appeal) => appeal.facts.redaction === facts.redaction),
    );
    return found ? { log: found.log, index: found.index } : null;
  }
  /** The newest entry among the files that lists the masked copy of a part; null when there is none. */
  copyOf(index, name) {
    const found = this.told("mask.copies").filter(({ facts }) => facts && copyIn(facts, this.log, index, name));
    found.sort((one, other) => one.log.localeCompare(other.log, "en", { numeric: true }) || one.index - other.index);
    return found.map(({ log, index }) => ({ log, index })).pop() ?? null;
  }
  /** The disclosures of a kind among the files whose facts are there: {log, index, facts}. */
  told(kind, paths = /disclosures\/\d+\.json$/) {
    return [...this.files]
      .filter(([path]) => paths.test(path))
      .map(([, bytes]) => objectOf(new TextDecoder().decode(bytes)))
      .filter((form) => objectOf(form.entry).kind === kind && form.parts.facts)
      .map(({ log, index, parts }) => ({ log, index, facts: objectOf(parts.facts.text) }));
  }
  /** The files for people in a bundle: [name, whether what it says of the entry is what the entry says]. */
  readable(form) {
    const own = this.folders.filter((folder) =>
      this.files.has(`${folder}logs/${this.log}/disclosures/${this.index}.json`),
    );
    return own.flatMap((folder) => {
      const texts = [
        ["index.html", pageAgrees],
        ["data/ledger.csv", ledgerAgrees],
      ];
      const given = texts.filter(([name]) => this.files.has(folder + name));
      const read = (path) => new TextDecoder().decode(this.files.get(folder + path));
      const attached = Object.entries(form.parts).filter(([, part]) => /\.json$/.test(part?.file ?? ""));
      const results = attached.map(([name, part]) => [name, { text: read(`logs/${this.log}/${part.file}`) }]);
      const whole = { ...form, parts: { ...form.parts, ...Object.fromEntries(results) } };
      return given.map(([name, agrees]) => [name, agrees(read(name), whole)]);
    });
  }
  /** The log among the files that goes on from this one; what came later than they is not in them. */
  async successor() {
    return (
      this.told("log.begun", /disclosures\/0\.json$/).find(({ facts }) => facts.predecessor === this.log)?.log ?? null
    );
  }
  /** None are known but those the person names. */
  witnesses() {
    return "";
  }
  async tile(level, number) {
    const groups = String(number)
      .padStart(Math.ceil(String(number).length / 3) * 3, "0")
      .match(/.{3}/g);
    const path = `tile/${level}/${groups.map((group, at) => (at < groups.length - 1 ? `x${group}` : group)).join("/")}`;
    const found = [...this.files.keys()].find(
      (one) => this.ends(one, path) || this.ends(one.replace(/\.p\/\d+$/, ""), path),
    );
    if (!found) throw new Fault("open", "notGiven");
    return this.files.get(found);
  }
  async text(path, log = this.log) {
    return new TextDecoder().decode(await this.bytes(path, log));
  }
  async bytes(path, log = this.log) {
    const found = [...this.files.keys()].find((one) => this.ends(one, path, log));
    if (!found) throw new Fault("open", "notGiven");
    return this.files.get(found);
  }
  ends(one, path, log = this.log) {
    return one === path || one.endsWith(`logs/${log}/${path}`);
  }
}

/** The last steps of a part's path, without leaving its folder. */
function partPath(part) {
  if (typeof part.file !== "string" || !/^[\w./-]+$/.test(part.file) || part.file.includes("..")) {
    throw new Fault("bad", "unreadable");
  }
  return part.file;
}

/** What the facts of a `mask.copies` entry say of one part. */
export const copyIn = (facts, log, index, name) =>
  facts.masked_copies?.find((one) => one.log === log && one.index === index && one.masked_part === name);

/** A proof's hashes. */
export function hashesOf(list) {
  if (!Array.isArray(list) || list.length > 64) throw new Fault("bad", "unreadable");
  return list.map((one) => unhex(one, 32));
}

/** The hash of a part: SHA-256(salt ‖ bytes). */
export const partHash = (salt, bytes) => sha256(joined(salt, bytes));
