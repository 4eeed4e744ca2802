/** The same script, embedded in the string syntaxes of other languages. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are programs in strings
import { expect, it } from 'vitest';
import { readEmbeddedScripts } from '../../../../../src/script-tools/project/embedded/read-source-files.ts';
import { SourceModules } from '../../../../../src/script-tools/project/embedded/source/source-file.ts';

const CALL = "redis.call('GET', KEYS[1])";

it.each([
  ['a Python triple-quoted string', 'a.py', `TAKE = """\nreturn ${CALL}\n"""  # redis.call("X"`],
  ['adjacent Python string literals', 'a.py', `script = client.register_script("return "\n  "${CALL}")`],
  ['a Python f-string with a constant', 'a.py', `CALL = "${CALL}"\nTAKE = f"return {CALL}"`],
  ['a Go raw string', 'a.go', `var take = redis.NewScript(\`\nreturn ${CALL}\n\`)`],
  ['concatenated Go strings', 'a.go', `take := "return " + "${CALL}"`],
  ['concatenated Java strings', 'A.java', `String take = "return " +\n  "${CALL}"; char c = '"';`],
  ['a Java text block', 'A.java', `String take = """\n    return ${CALL}\n    """;`],
  [
    'a Java StringBuilder',
    'A.java',
    `StringBuilder take = new StringBuilder(64);\ntake.append("return ").append("${CALL}");\nrun(take.toString());`,
  ],
  [
    'a C# StringBuilder with AppendLine',
    'A.cs',
    `var take = new StringBuilder();\ntake.Append("return ");\ntake.AppendLine("${CALL}");`,
  ],
  ['a C# verbatim string', 'A.cs', `const string Take = @"return ${CALL.replaceAll("'", '""')}";`],
  [
    'a C# interpolated string with a constant',
    'A.cs',
    `const string Call = "${CALL}"; var take = $"return {Call}";`,
  ],
  ['a Ruby heredoc', 'a.rb', `TAKE = <<~LUA.freeze\n  return ${CALL}\nLUA\nputs 'a'`],
  ['a Ruby interpolated string with a constant', 'a.rb', `CALL = "${CALL}"\nTAKE = "return #{CALL}"`],
  ['a PHP heredoc', 'a.php', `<?php\n$take = <<<LUA\nreturn ${CALL}\nLUA;\n$a = 'b';`],
  ['concatenated PHP strings', 'a.php', `<?php $take = 'return ' . "${CALL}";`],
])('extracts the script from %s', (_title, path, source) => {
  const scripts = readEmbeddedScripts(new Map([[path, source]]), new SourceModules('.'));
  expect(scripts.map(({ text }) => text.trim().replaceAll('"', "'"))).toEqual([`return ${CALL}`]);
});
