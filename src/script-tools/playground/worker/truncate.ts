/** Shortens the texts that the worker sends to the page. */

const MAX_TEXT_LENGTH = 2000;

export function truncateText(text: string, maxLength = MAX_TEXT_LENGTH): string {
  return text.length <= maxLength ? text : `${text.slice(0, maxLength)}…`;
}
