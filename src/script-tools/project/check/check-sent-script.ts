/** Lints the text of a script that the server received, so that nothing about it has to be guessed. */
import { resolve } from 'node:path';
import { toText } from '../../../base/bytes.ts';
import type { CompatServer } from '../../../embedded/compat/compat.ts';
import type { LineOrigin } from '../../../embedded/scripting/include/expanded-script.ts';
import type { Finding } from '../../lint/lint.ts';
import { rewriteOpeningLineNumber } from '../../lint/rule/syntax.ts';
import { indexToFileOffset } from '../embedded/source/fragment.ts';
import { readSourceOrEmpty } from '../file/read-text.ts';
import type { LocatedScript } from '../origin/script-locator.ts';
import type { Project } from '../project.ts';
import type { Linters } from './config-file.ts';
import { UNUSED_RULES } from './fragment.ts';
import { isIgnoredInText, SourceComments } from './source-comment.ts';

/** It has no column, because a loader may have changed the text within a line. */
export type SentDiagnostic = Omit<Finding, 'column'> & LineOrigin;

export interface SentScriptContext {
  readonly root: string;
  readonly project: Project;
  readonly linters: Linters;
}

/** @param server the server that tidelock imitated when it received the script, which may allow more, such as `os.clock` */
export function checkSentScript(
  script: LocatedScript,
  context: SentScriptContext,
  server: CompatServer | undefined,
): readonly SentDiagnostic[] {
  // The main file comes last, after the files that it includes.
  const main = resolve(context.root, (script.origins.at(-1) as LineOrigin).file);
  const describeLine = (line: number): string => Object.values(script.originOf(line)).join(':');
  const onServer = server && context.linters.linterFor(main, server)(script.source);
  return context.linters
    .linterFor(main)(script.source)
    .filter(({ rule, line }) => onServer?.some((each) => each.rule === rule && each.line === line) ?? true)
    .filter(({ rule, line }) => !UNUSED_RULES.has(rule) && !isSilenced(script, { rule, line }, context))
    .map(({ line, severity, rule, message, isFatal }) => ({
      ...script.originOf(line),
      severity,
      rule,
      message: isFatal ? rewriteOpeningLineNumber(message, describeLine) : message,
    }));
}

/** Whether the configuration or a comment silences a rule of the linter or the fuzzer on a line of a script. */
export function isSilenced(
  script: LocatedScript,
  { rule, line }: { readonly rule: string; readonly line: number },
  { root, project, linters }: SentScriptContext,
): boolean {
  const origin = script.originOf(line);
  const path = resolve(root, origin.file);
  if (linters.isRuleOff(path, rule) || isIgnoredInText(toText(script.source), rule, line)) return true;
  // The application may have stripped the comments.
  if (isIgnoredInText(readSourceOrEmpty(path), rule, origin.line)) return true;
  const module = project.sourceModuleAt(origin.file);
  if (module === undefined || !module.file.source.includes('tidelock:')) return false;
  const lineEnd = module.file.offsetOf({ line: origin.line + 1, column: 1 });
  const string = project.scripts
    .flatMap(({ fragments }) => fragments.filter((each) => each.kind === 'known'))
    .filter(({ file, start }) => file.path === origin.file && start < lineEnd)
    .findLast(
      (each) => module.file.positionOf(indexToFileOffset(each, each.value.length)).line >= origin.line,
    );
  return string !== undefined && new SourceComments(module).isIgnored(rule, origin.line, string);
}
