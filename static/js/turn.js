// Takes a page off the screen once the turn in which it was opened has ended (web/logout_marker.py). `no-store` is not
// enough: some browsers keep such pages for Back all the same, another tab may still show one, and an address can tell.
const readTurn = () => document.cookie.match(/(?:^|; )left=(\d+)/)?.[1] ?? "0";
const [arrival] = performance.getEntriesByType("navigation");
const isRevisit = arrival ? arrival.type === "back_forward" : performance.navigation.type === 2; // Safari 14
const turn = (isRevisit && history.state?.turn) || readTurn();

function leaveIfOver() {
  if (turn === readTurn()) return false;
  document.body.textContent = "";
  location.replace("/");
  return true;
}

// Marking a form's answer would make a reload forget the form. Its token expires with the turn instead.
function markHistoryEntry() {
  if (!("posted" in document.body.dataset)) history.replaceState({ ...history.state, turn }, "");
}

if (!leaveIfOver()) markHistoryEntry();
window.addEventListener("hashchange", markHistoryEntry);
window.addEventListener("pageshow", leaveIfOver);
document.addEventListener("visibilitychange", () => document.hidden || leaveIfOver());
