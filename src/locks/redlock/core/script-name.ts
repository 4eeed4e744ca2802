/** The names under which the package publishes the scripts of lua/locks, in lua/redlock. */

/** Version 0.1 published scripts with these names and different arguments. lua/legacy keeps frozen copies of them. */
const LEGACY_SCRIPT_NAMES = 'acquire admit extend inspect join queue raise release share want'.split(' ');

export function versionedScriptName(name: string): string {
  return LEGACY_SCRIPT_NAMES.includes(name) ? `${name}-v2` : name;
}
