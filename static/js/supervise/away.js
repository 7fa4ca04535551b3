// Shows the connection status and hides links that do not work offline.
export function away(is) {
  if (!navigator.locks) return; // plain HTTP or an older browser: no offline support
  for (const one of document.querySelectorAll("[data-offline]")) one.hidden = !is;
  for (const one of document.querySelectorAll("[data-online]")) one.hidden = is;
}

window.addEventListener("online", () => away(false));
window.addEventListener("offline", () => away(true));
away(!navigator.onLine);
