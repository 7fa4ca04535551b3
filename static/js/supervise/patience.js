// Replaces `AbortSignal.timeout` for the older browsers in docs/reference/browsers.md.
export function patience(milliseconds) {
  const giving = new AbortController();
  setTimeout(() => giving.abort(), milliseconds);
  return giving.signal;
}
