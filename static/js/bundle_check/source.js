// A bundle as a source for checking/steps.js. It is indexed once, where `Saved` searches all files for each entry.
import { Fault, objectOf } from "../checking/bytes.js";
import { ledgerAgrees, pageAgrees } from "../checking/readable.js";
import { unpacked } from "../checking/saved_files.js";
import { Saved } from "../checking/sources.js";

const MAX_BYTES = 512 * 2 ** 20;
const ENTRY_PATH = /^logs\/([\w-]+)\/disclosures\/(0|[1-9]\d*)\.json$/;
const PAGE_REVISION = /<meta name="page-revision" content="(\d+)">/;
const decode = (bytes) => new TextDecoder().decode(bytes);

/** Read a ZIP file. Throws a `Fault` if it is not a bundle as downloaded. */
export async function openBundle(file) {
  if (file.size > MAX_BYTES) throw new Fault("open", "tooLarge");
  try {
    const buffer = await file.arrayBuffer();
    const files = unpacked(new Uint8Array(buffer));
    // `unpacked` skips compressed and repeated members, which must not go unchecked.
    const members = new DataView(buffer).getUint16(buffer.byteLength - 12, true);
    const manifest = objectOf(decode(files.get("manifest.json")));
    const entries = listEntries(files);
    if (members === files.size && manifest.v === 1 && manifest.files && entries.length) {
      const page = decode(files.get("index.html"));
      const pageLines = groupPageLines(page);
      const pageRevision = Number(PAGE_REVISION.exec(page)?.[1] ?? 0);
      return { files, manifest, entries, pageLines, pageRevision, ledger: decode(files.get("data/ledger.csv")) };
    }
  } catch {
    // Reported below, like any other file that is not a bundle.
  }
  throw new Fault("open", "notBundle");
}

function listEntries(files) {
  const entries = [];
  for (const [path, bytes] of files) {
    const [, log, index] = ENTRY_PATH.exec(path) ?? [];
    if (log) entries.push({ path, log, index: Number(index), ...readFacts(bytes) });
  }
  return entries.sort((a, b) => a.log.localeCompare(b.log) || a.index - b.index);
}

function readFacts(bytes) {
  try {
    const form = objectOf(decode(bytes));
    const oldestPage = objectOf(form.manifest).page_revision;
    return {
      kind: objectOf(form.entry).kind,
      facts: objectOf((form.parts.facts ?? form.masked.facts).text),
      oldestPage,
    };
  } catch {
    return {}; // redacted or damaged: the entry's own check says which
  }
}

/** Return the HTML of the readable page's list items and table rows, by the entry that each cites first. */
function groupPageLines(html) {
  const lines = new Map();
  const template = document.createElement("template"); // inert: nothing in it loads or runs
  template.innerHTML = html;
  for (const line of template.content.querySelectorAll("li, tr")) {
    const path = line.querySelector("a[href*='/disclosures/']")?.getAttribute("href");
    const fragment = line.tagName === "TR" ? `<table>${line.outerHTML}</table>` : line.outerHTML;
    if (path) lines.set(path, (lines.get(path) ?? "") + fragment);
  }
  return lines;
}

export class BundleSource extends Saved {
  constructor(bundle, log, index) {
    super(new Map(), log, index);
    Object.assign(this, { bundle, files: bundle.files, whole: true });
  }

  at(log, index) {
    return new BundleSource(this.bundle, log, index);
  }

  async bytes(name, log = this.log) {
    const path = `logs/${log}/${name}`;
    if (!this.files.has(path)) throw new Fault("bad", "fileMissing", { path });
    return this.files.get(path);
  }

  async checkpoint() {
    const unsigned = !this.files.has(`logs/${this.log}/checkpoint`) && (await this.successor());
    if (unsigned) throw new Fault("open", "neverSigned");
    return this.text("checkpoint");
  }

  told(kind, paths = ENTRY_PATH) {
    return this.bundle.entries.filter((entry) => entry.kind === kind && paths.test(entry.path));
  }

  readable(form) {
    const parts = { ...form.parts };
    for (const [name, part] of Object.entries(parts)) {
      if (part?.file?.endsWith(".json"))
        parts[name] = { text: decode(this.files.get(`logs/${this.log}/${part.file}`)) };
    }
    const lines = this.bundle.pageLines.get(`logs/${this.log}/disclosures/${this.index}.json`) ?? "";
    return [
      ["index.html", pageAgrees(lines, { ...form, parts })],
      ["data/ledger.csv", ledgerAgrees(this.bundle.ledger, form)],
    ];
  }
}
