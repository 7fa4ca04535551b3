// The day a visit is of goes by the server's clock, as last heard: a phone's own may be wrong, and so may its zone.
const AHEAD = "supervise-ahead";
const CHINA = 8 * 3_600_000;

export const keepTime = (theirs) => globalThis.localStorage?.setItem(AHEAD, String(theirs - Date.now()));

// "2026-04-05" at an instant of this phone; empty while the server has not been heard.
export function dayOf(at) {
  const ahead = localStorage.getItem(AHEAD);
  if (ahead === null) return "";
  return new Date(at + Number(ahead) + CHINA).toISOString().slice(0, 10);
}
