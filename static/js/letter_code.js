// The QR code of a letter or slip has its code in the URL fragment, which browsers do not send. Moves it into the
// field, so that it stays out of the history and the address bar.
const field = document.querySelector("[data-letter-code]");

function take() {
  const code = decodeURIComponent(location.hash.slice(1));
  if (!field || !/^[0-9A-Za-z-]{12,30}$/.test(code)) return;
  field.value = code;
  field.closest("details")?.setAttribute("open", "");
  history.replaceState(history.state, "", location.pathname);
}

take();
window.addEventListener("hashchange", take);
