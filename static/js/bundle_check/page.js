// Starts the check as soon as a bundle is chosen, and shows the report.
import { addressOf } from "../checking/address.js";
import { Fault } from "../checking/bytes.js";
import { make, Showing } from "../checking/showing.js";
import { openBundle } from "./source.js";
import { verifyBundle } from "./verify.js";

const MAX_LISTED = 50;
const fields = document.getElementById("bundle-fields");
const output = document.getElementById("bundle-result");
const view = new Showing(output, JSON.parse(document.getElementById("check-words").textContent));
const buildParagraph = (key, values) => make("p", {}, view.say(key, values));

async function checkChosenFile() {
  const [file] = document.getElementById("bundle").files;
  if (!file) return output.replaceChildren();
  const progress = make("progress", { value: 0, "aria-label": view.say("checking") });
  // Each run writes to its own element, so a slow one cannot overwrite the report on a later file.
  const result = make("div", {}, buildParagraph("checking"), progress);
  output.replaceChildren(result);
  try {
    const notice = readNotice();
    const bundle = await openBundle(file);
    const report = await verifyBundle(bundle, notice, () => (progress.value += 1 / bundle.entries.length));
    // Only the command regenerates the page and the tables, so the bundle as a whole never passes here.
    const state = report.state === "good" ? "open" : report.state;
    showVerdict(result, state, `bundle_${report.state}`, describeReport(file, bundle, report));
  } catch (error) {
    const key = error instanceof Fault ? `is_${error.word}` : "is_stopped";
    showVerdict(result, "open", "verdict_undecided", [buildParagraph(key, { why: error })]);
  }
}

function readNotice() {
  const text = document.getElementById("address").value.trim();
  const notice = addressOf(text);
  if (text && (!notice?.paper || notice.paper.broken)) throw new Fault("open", "badAddress");
  return notice;
}

function showVerdict(element, state, key, details) {
  element.className = `verdict verdict-${state}`;
  element.replaceChildren(make("p", { class: "verdict-word" }, view.sign(state), view.say(key)), ...details);
  element.dataset.done = state;
}

function describeReport(file, bundle, { problems, keys, redacted, confirmedLog }) {
  const counts = { name: file.name, files: bundle.files.size, entries: bundle.entries.length, redacted };
  const details = [buildParagraph("bundle_unauthenticated"), buildParagraph("bundle_counts", counts)];
  const items = problems
    .slice(0, MAX_LISTED)
    .map(({ where, word, values }) =>
      make("li", {}, make("span", { class: "hash" }, where), " ", view.say(`is_${word}`, values)),
    );
  if (items.length) details.push(make("ul", {}, ...items));
  if (problems.length > MAX_LISTED) details.push(buildParagraph("bundle_more", { n: problems.length - MAX_LISTED }));
  for (const [log, fingerprint] of keys) {
    details.push(buildParagraph("bundle_key", { log, fingerprint }));
    details.push(buildParagraph(log === confirmedLog ? "bundle_keyConfirmed" : "bundle_keyUnconfirmed"));
  }
  return details;
}

fields.addEventListener("change", checkChosenFile);
fields.hidden = false;
checkChosenFile();
