/** Formats diagnostics as GitHub Actions annotations, which appear next to their lines in a pull request. */
import type { Finding } from '../../script-tools/lint/lint.ts';

export interface Annotation {
  readonly file: string;
  readonly line: number;
  readonly severity: Finding['severity'];
  readonly message: string;
  readonly column?: number | undefined;
  readonly title: string;
}

/** Returns the workflow command that creates an annotation. */
export function formatAnnotation({ file, line, column = 1, severity, message, title }: Annotation): string {
  const name = (text: string): string => escapeCharacters(text, /[%\r\n:,]/g);
  const place = `file=${name(file)},line=${line},col=${column},title=${name(title)}`;
  return `::${severity} ${place}::${escapeCharacters(message, /[%\r\n]/g)}`;
}

function escapeCharacters(text: string, characters: RegExp): string {
  return text.replace(
    characters,
    (each) => `%${each.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`,
  );
}
