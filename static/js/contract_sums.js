// Shows whether a contract's weights total 100% and its payments fit the amount. The server validates again.
const yuan = new Intl.NumberFormat("zh-CN", { minimumFractionDigits: 2, maximumFractionDigits: 2 });
const money = (fen) => `¥${yuan.format(fen / 100)}`;
const fill = (text, facts) => text.replace(/\{(\w+)\}/g, (_, name) => facts[name]);
const plain = (typed = "") => (/\p{No}/u.test(typed) ? "" : typed.normalize("NFKC")); // reject 10²
const number = (input) => Number(plain(input?.value).replace(/[^\d.]/g, "")) || 0;
const times = (input) => (input?.value.includes("万") ? 10_000 : input?.value.includes("千") ? 1000 : 1);
const fen = (input) => Math.round(number(input) * times(input) * 100);

for (const line of document.querySelectorAll("[data-sums]")) {
  const form = line.closest("form");
  const all = (end) => [...form.querySelectorAll(`[name^="milestones-"][name$="-${end}"]`)];
  const tell = () => {
    const weights = all("weight").reduce((sum, input) => sum + number(input), 0);
    const paid = all("amount").reduce((sum, input) => sum + fen(input), fen(form.elements.advance));
    const amount = fen(form.elements.amount);
    const payments = paid > amount ? line.dataset.over : line.dataset.payments;
    const facts = { sum: money(paid), amount: money(amount), left: money(amount - paid) };
    line.textContent = `${fill(line.dataset.weights, { sum: weights })} ${fill(payments, facts)}`;
    line.classList.toggle("is-over", weights !== 100 || paid > amount);
  };
  line.hidden = false;
  form.addEventListener("input", tell);
  tell();
}
