/** Finds the tsconfig files that apply to a source file, and reads each once. */
import { dirname, resolve } from 'node:path';
import { createFilesMatcher, getTsconfig, parseTsconfig, type TsConfigResult } from 'get-tsconfig';
import { isError, tryOrUndefined } from '../../base/error.ts';

interface Lookup {
  readonly nearest?: TsConfigResult;
  readonly references: readonly ((file: string) => readonly TsConfigResult[])[];
  readonly failure?: string;
}

export class Tsconfigs {
  readonly #lookupsByDirectory = new Map<string, Lookup>();

  /** Returns the nearest tsconfig.json, after those of its `references` that include the file, as Nx and Vite write them. */
  find(file: string): readonly TsConfigResult[] {
    const { nearest, references } = this.#lookUp(dirname(file));
    return nearest === undefined ? [] : [...references.flatMap((match) => match(file)), nearest];
  }

  /** Returns why a file's tsconfig.json can't be read. Most modules load without it, so that is no reason to stop. */
  findFailure(file: string): string | undefined {
    return this.#lookUp(dirname(file)).failure;
  }

  #lookUp(directory: string): Lookup {
    return this.#lookupsByDirectory.getOrInsertComputed(directory, () => readNearest(directory));
  }
}

function readNearest(directory: string): Lookup {
  try {
    const nearest = getTsconfig(directory);
    if (nearest === null) return { references: [] };
    const references = (nearest.config.references ?? []).flatMap(
      ({ path }) => tryOrUndefined(() => readReference(resolve(dirname(nearest.path), path))) ?? [],
    );
    return { nearest, references };
  } catch (error) {
    return { references: [], failure: isError(error) ? error.message : String(error) };
  }
}

/** @throws Error for a reference to a directory, whose tsconfig.json is the nearest one for its files anyway */
function readReference(path: string): Lookup['references'][number] {
  const tsconfig = { path, config: parseTsconfig(path) };
  const match = createFilesMatcher(tsconfig);
  return (file) => (match(file) === undefined ? [] : [tsconfig]);
}
