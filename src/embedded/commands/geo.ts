/** The geospatial commands. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as member from './geo/member.ts';
import * as search from './geo/search.ts';

export const geoCommands: readonly Command[] = collectCommands(member, search);
