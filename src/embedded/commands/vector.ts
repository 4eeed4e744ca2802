/** The vector set commands. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as add from '../vector/add.ts';
import * as attribute from '../vector/attribute.ts';
import * as element from '../vector/element.ts';
import * as info from '../vector/info.ts';
import * as range from '../vector/range.ts';
import * as similar from '../vector/similar.ts';

export const vectorCommands: readonly Command[] = collectCommands(
  add,
  element,
  attribute,
  info,
  similar,
  range,
);
