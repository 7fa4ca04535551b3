// Says whether there is a connection, and hides what leads nowhere without one.
export function away(is) {
  if (!navigator.locks) return; // plain http, or an older browser: nothing is kept, so nothing is promised
  for (const one of document.querySelectorAll("[data-offline]")) one.hidden = !is;
  for (const one of document.querySelectorAll("[data-online]")) one.hidden = is;
}

window.addEventListener("online", () => away(false));
window.addEventListener("offline", () => away(true));
away(!navigator.onLine);
