// What people read of one entry beside the log in a saved bundle, the page's lines and the ledger's, held against it.
import { objectOf } from "./bytes.js";

const AMOUNT = /¥([\d,]+)\.(\d\d)/g;
const LINE = "li, tr";

/** The page has the entry's sentence, and beside it no amount that the entry has not. */
export function pageAgrees(html, { log, index, parts }) {
  const mine = `logs/${log}/disclosures/${index}.json`;
  const only = (line) => {
    const ways = [...line.querySelectorAll("a[href*='/disclosures/']")].map((way) => way.getAttribute("href"));
    return ways.length > 0 && ways.every((way) => way === mine);
  };
  const page = new DOMParser().parseFromString(html, "text/html");
  const lines = [...page.querySelectorAll(LINE)].filter(only).map((line) => line.textContent);
  const told = Object.values(parts)
    .map((part) => part?.text ?? "")
    .join("\n");
  const has = ([amount, yuan, fen]) =>
    told.includes(amount) || new RegExp(`\\b${Number(yuan.replaceAll(",", "") + fen)}\\b`).test(told);
  const flat = (text) => text.replace(/\s+/g, "");
  const sentence = flat(parts.text?.text ?? "");
  return (
    lines.some((line) => flat(line).includes(sentence)) && lines.every((line) => [...line.matchAll(AMOUNT)].every(has))
  );
}

/** Each posting that the table takes from the entry is one of the entry's own. */
export function ledgerAgrees(csv, { log, index, parts }) {
  if (!parts.facts) return true; // withheld: nothing to compare with
  const posted = objectOf(parts.facts.text).postings ?? [];
  const own = posted.map((one) => [one.number, one.from, one.to, (one.fen / 100).toFixed(2)].join());
  const [head, ...rows] = csv
    .replace(/^\ufeff/, "")
    .trim()
    .split(/\r?\n/)
    .map((line) => line.split(","));
  const cells = (row, ...names) => names.map((name) => row[head.indexOf(name)]).join();
  return rows
    .filter((row) => cells(row, "disclosure") === `${log}-${index}`)
    .every((row) => own.includes(cells(row, "number", "from_account", "to_account", "amount_cny")));
}
