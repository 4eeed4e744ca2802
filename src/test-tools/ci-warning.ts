/**
 * Shows a warning in CI even if the test runner hides the console output of passing tests. On GitHub Actions, it
 * becomes an annotation with this title.
 */
export function warnInCi(text: string, title: string): void {
  const { CI, GITHUB_ACTIONS, VITEST, JEST_WORKER_ID } = process.env;
  const escaped = text.replace(/[%\r\n]/g, encodeURIComponent);
  if (GITHUB_ACTIONS === 'true') process.stderr.write(`::warning title=${title}::${escaped}\n`);
  else if (CI && (VITEST ?? JEST_WORKER_ID) !== undefined) process.stderr.write(`${text}\n`);
}
