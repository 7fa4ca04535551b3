// Visit dates use the server's last known time, because the phone's clock or time zone may be wrong.
const AHEAD = "supervise-ahead";
const CHINA = 8 * 3_600_000;

export const keepTime = (theirs) => globalThis.localStorage?.setItem(AHEAD, String(theirs - Date.now()));

// Returns the date ("2026-04-05") of a local timestamp; empty until the server's time is known.
export function dayOf(at) {
  const ahead = localStorage.getItem(AHEAD);
  if (ahead === null) return "";
  return new Date(at + Number(ahead) + CHINA).toISOString().slice(0, 10);
}
