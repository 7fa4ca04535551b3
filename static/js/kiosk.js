// Returns a shared tablet to its start page when idle, and reloads pages restored from the browser's cache. <body
// data-kiosk="/booth/…" data-seconds="60">. A classic ES2015 script, because an old tablet that runs scripts ignores
// <noscript>.
const { kiosk: start, seconds } = document.body.dataset;
const patience = Number(seconds) * 1000;
const WARN = 15000;
const warning = document.querySelector("[data-idle]");
let touched = Date.now();

function look() {
  const left = touched + patience - Date.now();
  if (left <= 0) {
    clearInterval(looking); // repeated calls would keep aborting a slow navigation
    location.replace(start);
    return;
  }
  const soon = left <= WARN && warning.dataset.idle !== "";
  warning.hidden = !soon;
  if (soon) warning.textContent = warning.dataset.idle.replace("{seconds}", Math.ceil(left / 5000) * 5);
}

for (const sign of ["pointerdown", "keydown", "input", "scroll", "touchmove"]) {
  window.addEventListener(
    sign,
    () => {
      touched = Date.now();
      warning.hidden = true;
    },
    { passive: true },
  );
}
window.addEventListener("pageshow", (event) => {
  if (event.persisted) location.replace(start);
});
const looking = setInterval(look, 1000);
