import { expect, it } from 'vitest';
import { escapeJson, escapeMarkup } from '../../../src/base/markup/escape.ts';

it('escapes markup, and replaces characters that XML forbids', () => {
  expect(escapeMarkup(`<a href="x">'&`)).toBe('&lt;a href=&quot;x&quot;&gt;&#39;&amp;');
  expect(escapeMarkup('a\ud800b😀\u0007')).toBe('a\ufffdb😀\ufffd');
});

it('writes JSON that cannot close a script element', () => {
  expect(JSON.parse(escapeJson(`</script>\u2028<!--`))).toBe(`</script>\u2028<!--`);
  expect(escapeJson(`</script>\u2028<!--`)).not.toMatch(/[<\u2028]/);
});
