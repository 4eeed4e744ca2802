/** A diagnostic together with the file it belongs to. */
import type { Finding } from '../../lint/lint.ts';
import type { Origin } from '../../script/include/whole-script.ts';

export interface FileFinding extends Finding {
  /** The path as it was given, with slashes. */
  readonly file: string;
}

/** A syntax error may name a second line, of the whole script: `to close 'if' at line 2`. People look for it in their files. */
export function withLineIn(finding: FileFinding, originOf: (line: number) => Origin): FileFinding {
  if (finding.rule !== 'syntax') return finding;
  const message = finding.message.replace(/\bat line (\d+)/, (_, number: string) => {
    const { file, line } = originOf(Number(number));
    return file === finding.file ? `at line ${line}` : `at ${file}:${line}`;
  });
  return { ...finding, message };
}
