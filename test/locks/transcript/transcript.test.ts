/**
 * Runs the transcripts in this directory, which are modelled on the data-driven tests of etcd's raft. In a transcript, a
 * line is a comment (`#`), a setting or an action (play.ts). The indented lines are generated: `npm run transcripts`
 * writes them again, so that a change to the protocol shows up as a diff.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ROOT, readProjectFile } from '../../support/project-files.ts';
import { outsideMicrotasks } from '../model/search.ts';
import { play } from './play.ts';

const DIRECTORY = join(ROOT, 'test/locks/transcript');

it("the scripts' README quotes the first transcript", () => {
  const [, ...steps] = readProjectFile(join(DIRECTORY, '01-plain-lock.txt')).split('\n\n');
  expect(readProjectFile(join(ROOT, 'lua/locks/README.md'))).toContain(steps.join('\n\n'));
});

it.each(readdirSync(DIRECTORY).filter((name) => name.endsWith('.txt')))(
  'the locks behave as the transcript %s says',
  async (name) => {
    const path = join(DIRECTORY, name);
    const recorded = readProjectFile(path);
    const played = await outsideMicrotasks(play(recorded));
    if (played !== recorded) await expect(played).toMatchFileSnapshot(path);
    else expect(played).toContain(' → server ');
  },
);
