// Checks all files and entries of a bundle. A problem is {where, state, word, values}, as in checking/steps.js.
import { hex, sha256 } from "../checking/bytes.js";
import { check } from "../checking/steps.js";
import { BundleSource } from "./source.js";

const ENTRY_STEPS = ["parts", "content", "entry", "leaf", "included", "signed"];
const ACCEPTED = ["partWithheld", "partMasked", "keyReplaced"];
const isProblem = ({ state, word }) => state !== "good" && !ACCEPTED.includes(word);

/** Return the report on a bundle. `notice` is a printed notice's parsed URL, or null. */
export async function verifyBundle(bundle, notice, onEntry) {
  const problems = await checkFiles(bundle);
  if (bundle.entries.some(({ oldestPage }) => oldestPage > bundle.pageRevision)) {
    problems.push({ where: "index.html", state: "bad", word: "pageOlder" });
  }
  const keys = new Map();
  let redacted = 0;
  for (const { path, log, index } of bundle.entries) {
    const { results } = await check(
      { log, index, paper: null, source: new BundleSource(bundle, log, index) },
      () => {},
    );
    const problem = findProblem(results);
    if (problem) problems.push({ ...problem, where: problem.name ? `${path} (${problem.name})` : path });
    if (results.parts.word === "partsWithheld") redacted += 1;
    if (results.signed.state === "good") keys.set(log, results.paper_key.shown.map(([, value]) => value).join(", "));
    onEntry();
  }
  if (notice) problems.unshift(...(await checkNotice(bundle, notice)));
  const state = ["bad", "open"].find((worst) => problems.some((problem) => problem.state === worst)) ?? "good";
  return { state, problems, keys, redacted, confirmedLog: state === "good" ? notice?.log : null };
}

async function checkFiles({ files, manifest }) {
  const listed = new Map(Object.entries(manifest.files));
  const problems = [];
  const report = (path, word) => problems.push({ where: path, state: "bad", word, values: { path } });
  for (const [path, digest] of listed) {
    if (!files.has(path)) report(path, "fileMissing");
    else if (hex(await sha256(files.get(path))) !== digest) report(path, "fileChanged");
  }
  for (const path of files.keys()) {
    if (!listed.has(path) && path !== "manifest.json") report(path, "fileExtra");
  }
  return problems;
}

/** Return the most serious problem of one entry, if any. */
function findProblem(results) {
  const problems = ENTRY_STEPS.flatMap((step) => results[step].parts ?? [results[step]]).filter(isProblem);
  // A server may be about to sign an entry; a bundle is made from signed ones.
  if (problems.some(({ word }) => word === "notYetSigned")) return { state: "bad", word: "unsigned" };
  return problems.find(({ state }) => state === "bad") ?? problems[0];
}

/** Compare the key and the log with a printed notice, which need not be one of the bundle's entries. */
async function checkNotice(bundle, notice) {
  const { log, index } = notice;
  const where = `/v/${log}/${index}`;
  const entries = bundle.entries.filter((entry) => entry.log === log);
  if (!entries.length) return [{ where, state: "open", word: "noticeElsewhere" }];
  const { results } = await check({ ...notice, source: new BundleSource(bundle, log, index) }, () => {});
  const compared = [results.paper_key, results.paper_log];
  if (entries.some((entry) => entry.index === index)) compared.push(results.paper_content);
  return compared.filter(isProblem).map((problem) => ({ ...problem, where }));
}
