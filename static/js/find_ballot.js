// Finds a ballot without sending its receipt: downloads the published records and searches them for SHA-256(tag ‖ code
// ‖ 0 ‖ word) (voting/rounds/receipts.py). Without it the form is submitted normally.
const TAG = "micro-projects ballot receipt v1\0";

// Normalises a code like kernel/base32.py.
function plain(typed) {
  const half = typed.replace(/[！-～]/g, (c) => String.fromCharCode(c.charCodeAt(0) - 0xfee0));
  return half
    .replace(/[\s\-‐‑–—－_.·]/g, "")
    .toUpperCase()
    .replace(/[IL]/g, "1")
    .replace(/O/g, "0");
}

// Detects typos like kernel/base32.py. Older 26-character codes have no checksum.
const ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
function isWhole(code) {
  const places = [...plain(code)].map((char) => ALPHABET.indexOf(char));
  if (places.includes(-1)) return false;
  const check = places.pop();
  return places.length === 25 || (places.length === 23 && places.reduce((sum, n) => (sum * 32 + n) % 37, 0) === check);
}

// Normalises the voter's word like kernel/text.py: drops invisible characters and collapses white space.
const BLANK = /[\p{Cc}\p{Cf}\p{Cs}\u034f\u115f\u1160\u17b4\u17b5\u2800\u3164\uffa0]/u;
const PICTURE = /[\p{So}\p{Sk}\ufe0f]/u;
function line(typed) {
  const joins = (at, all) => all[at] === "\u200d" && PICTURE.test(all[at - 1] ?? "") && PICTURE.test(all[at + 1] ?? "");
  const seen = [...typed.replace(/\p{White_Space}/gu, " ")].filter(
    (one, at, all) => !BLANK.test(one) || joins(at, all),
  );
  const formed = seen.join("").replace(/(^|[ \p{Variation_Selector}])\p{Variation_Selector}+/gu, "$1");
  return formed.replace(/ +/g, " ").trim().normalize("NFC");
}

async function hashOf(code, word) {
  const said = `${TAG}${plain(code)}\0${line(word)}`;
  const digest = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(said));
  return [...new Uint8Array(digest)].map((byte) => byte.toString(16).padStart(2, "0")).join("");
}

// record_id,choices,points,receipt: no cell contains a comma or a quote.
function look(csv, hash) {
  const [head, ...rows] = csv
    .trim()
    .split("\n")
    .map((row) => row.split(","));
  if (!head.includes("receipt")) throw new Error("not the records");
  const row = rows.find((cells) => cells[head.indexOf("receipt")] === hash);
  return row && Object.fromEntries(head.map((name, at) => [name, row[at]]));
}

function show(record, missing = "[data-when-missing]") {
  const place = document.querySelector("[data-found]");
  const made = document.querySelector(record ? "[data-when-found]" : missing).content.cloneNode(true);
  if (record) {
    const walker = document.createTreeWalker(made, NodeFilter.SHOW_TEXT);
    while (walker.nextNode()) walker.currentNode.data = walker.currentNode.data.replace("{id}", record.record_id);
    const list = made.querySelector("[data-lines]");
    const points = record.points ? record.points.split(" ") : [];
    record.choices.split(" ").forEach((code, at) => {
      const title = document.querySelector(`[data-projects] [data-code="${CSS.escape(code)}"]`)?.textContent ?? code;
      const item = document.createElement("li");
      item.textContent = title + (points[at] ? list.dataset.points.replace("{points}", points[at]) : "");
      list.append(item);
    });
  }
  place.replaceChildren(made);
  place.scrollIntoView({ block: "nearest" });
}

const form = document.querySelector("form[data-find]");
if (form && globalThis.crypto?.subtle) {
  form.querySelector("[data-with-script]").hidden = false;
  form.querySelector("[data-without-script]").hidden = true;
  form.addEventListener("submit", async (event) => {
    const code = form.elements.code.value;
    if (!code.trim()) return; // the server says what is missing
    event.preventDefault();
    if (!isWhole(code)) {
      show(null, "[data-when-mistyped]");
      return;
    }
    const hash = await hashOf(code, form.elements.word.value);
    try {
      const answer = await fetch(form.dataset.find, { credentials: "omit" });
      show(look(await answer.text(), hash));
    } catch {
      show(null, "[data-when-unread]");
    }
  });
}
