// A signal that gives up after some milliseconds: `AbortSignal.timeout` for the browsers of docs/reference/browsers.md.
export function patience(milliseconds) {
  const giving = new AbortController();
  setTimeout(() => giving.abort(), milliseconds);
  return giving.signal;
}
