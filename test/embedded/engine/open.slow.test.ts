/** Tests an engine with a data directory: what survives a restart, and who may open the directory. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import { gzipSync } from 'node:zlib';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { DirectoryInUse } from '../../../src/embedded/persistence/disk/directory-in-use.ts';
import { RdbFileError } from '../../../src/embedded/rdb/file/rdb-file-error.ts';
import { buildCommandLine } from '../../support/cli/command-line.ts';
import { programArguments, runProgram } from '../../support/program.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { RawConnection } from '../../support/wire/raw-connection.ts';

describe('an engine with a data directory', () => {
  let dir = '';
  beforeEach(() => {
    dir = createTemporaryDirectory();
  });

  it('restores keys, TTLs and functions when it is reopened', async () => {
    const first = await Engine.open({ dir: join(dir, 'new', 'folder') });
    first.call('SET', 'a', 'ä');
    first.call('SET', 'soon', 1, 'PX', 3_600_000);
    first.call('FUNCTION', 'LOAD', "#!lua name=l\nredis.register_function('f', function() return 'f' end)");
    await first.close();
    const second = await Engine.open({ dir: join(dir, 'new', 'folder') });
    expect(second.call('GET', 'a')).toBe('ä');
    expect(second.call('PTTL', 'soon')).toBeGreaterThan(3_000_000);
    expect(second.call('FCALL', 'f', 0)).toBe('f');
    await second.close();
  });

  it('is closed at the end of its block by `await using`', async () => {
    {
      await using engine = await Engine.open({ dir });
      engine.call('SET', 'a', 1);
    }
    await using again = await Engine.open({ dir });
    expect(again.call('GET', 'a')).toBe('1');
  });

  it('throws DirectoryInUse if another engine has the directory open', async () => {
    const first = await Engine.open({ dir });
    await expect(Engine.open({ dir })).rejects.toThrow(DirectoryInUse);
    await expect(Engine.open({ dir })).rejects.toThrow(/in this process: .* globalThis/);
    await first.close();
    await (await Engine.open({ dir })).close();
  });

  it('fails to open a corrupt snapshot, and leaves the file untouched', async () => {
    writeFileSync(join(dir, 'dump.rdb'), 'REDIS0010 and then nonsense');
    for (let attempt = 0; attempt < 2; attempt++)
      await expect(Engine.open({ dir })).rejects.toThrow(RdbFileError);
    expect(readFileSync(join(dir, 'dump.rdb'), 'utf8')).toBe('REDIS0010 and then nonsense');
  });

  it("fails to open if the directory's path, or a parent of it, is a regular file", async () => {
    const file = join(dir, 'file');
    writeFileSync(file, 'text');
    for (const path of [file, join(file, 'folder')])
      await expect(Engine.open({ dir: path })).rejects.toThrow(
        `${path} cannot be used as a directory: a file is in the way`,
      );
  });

  it('removes its own temporary files after a crash, and no other files', async () => {
    for (const name of ['temp-tidelock-0a.rdb', 'temp-1.rdb', 'notes.txt'])
      writeFileSync(join(dir, name), '');
    const engine = await Engine.open({ dir });
    expect(
      readdirSync(dir)
        .filter((name) => !name.startsWith('.'))
        .toSorted(),
    ).toEqual(['notes.txt', 'temp-1.rdb']);
    await engine.close();
  });

  it('writes no snapshot after SHUTDOWN NOSAVE or without save points', async () => {
    const first = await Engine.open({ dir });
    first.call('SET', 'a', 1);
    first.call('SHUTDOWN', 'NOSAVE');
    await first.close();
    const second = await Engine.open({ dir, save: '' });
    expect(second.call('DBSIZE')).toBe(0);
    second.call('SET', 'a', 1);
    await second.close();
    expect(readdirSync(dir)).not.toContain('dump.rdb');
  });

  it.each([
    ['naturally', '', '1'],
    ['through process.exit()', 'process.exit();', '1'],
    ['through an uncaught error', "throw new Error('a mistake');", '1'],
    ['but not after SHUTDOWN NOSAVE', "engine.call('SHUTDOWN', 'NOSAVE');", null],
  ])('is saved when the process exits without close(), %s', async (_how, ending, expected) => {
    const source = `
      import { Engine } from 'tidelock';
      const engine = await Engine.open({ dir: ${JSON.stringify(dir)} });
      engine.call('SET', 'a', 1);
      ${ending}`;
    await runProgram(source).catch((error: Error) => expect(error.message).toContain('a mistake'));
    const engine = await Engine.open({ dir });
    expect(engine.call('GET', 'a')).toBe(expected);
    await engine.close();
  });

  it('removes its exit listener, and many engines cause no listener leak warning', async () => {
    const before = [process.listenerCount('exit'), process.getMaxListeners()];
    using warned = vi.spyOn(process, 'emitWarning');
    const engines = await Promise.all(
      Array.from({ length: 20 }, (_, i) => Engine.open({ dir: join(dir, String(i)) })),
    );
    await Promise.all(engines.map((engine) => engine.close()));
    expect(warned).not.toHaveBeenCalled();
    expect([process.listenerCount('exit'), process.getMaxListeners()]).toEqual(before);
  });

  it('rejects writes after close(), because they would be lost', async () => {
    const engine = await Engine.open({ dir, appendonly: true });
    engine.call('SET', 'a', 1);
    await engine.close();
    expect(() => engine.call('SET', 'a', 2)).toThrow('ERR The engine is closed');
    expect(() => engine.eval("return redis.call('SET', 'a', 2)")).toThrow('ERR The engine is closed');
    expect(engine.call('GET', 'a')).toBe('1');
  });

  it('save() without a path writes the snapshot to the data directory', async () => {
    const engine = await Engine.open({ dir, save: '' });
    engine.call('SET', 'a', 1);
    await engine.save();
    expect((await Engine.load(join(dir, 'dump.rdb'))).call('GET', 'a')).toBe('1');
    await engine.close();
    await expect(new Engine().save()).rejects.toThrow(
      "this engine has no data directory, so save() needs a path: save('dump.rdb')",
    );
  });

  it('replies LOADING while it loads its data', async () => {
    const first = await Engine.open({ dir });
    first.call('SET', 'a', 1);
    await first.close();
    const replies: string[] = [];
    const second = await Engine.open({
      dir,
      onLoading: async (engine) => {
        const { port } = await engine.listen();
        const client = await RawConnection.connect(port);
        for (const command of ['GET a', 'PING', 'INFO persistence'])
          replies.push(await client.call(...command.split(' ')));
        client.close();
      },
    });
    expect(replies.slice(0, 2)).toEqual(Array(2).fill('-LOADING Redis is loading the dataset in memory\r\n'));
    expect(replies[2]).toContain('\r\nloading:1\r\n');
    expect(second.call('GET', 'a')).toBe('1');
    await second.close();
  });

  it('keeps the writes of a worker thread that is terminated', async () => {
    const index = new URL('index.js', pathToFileURL((await buildCommandLine()).path));
    const program = `
      const { parentPort, workerData: dir } = require('node:worker_threads');
      import(${JSON.stringify(index)}).then(async ({ Engine }) => {
        parentPort.postMessage((await Engine.open({ dir })).call('SET', 'a', 1));
        setInterval(() => {}, 1000);
      });`;
    const worker = new Worker(program, { eval: true, workerData: dir, execArgv: [] });
    await once(worker, 'message');
    await worker.terminate();
    await using engine = await Engine.open({ dir });
    expect(engine.call('GET', 'a')).toBe('1');
  });

  it.each(['SIGKILL', 'SIGINT', 'SIGTERM'] as const)(
    'keeps every write of a process that gets %s',
    async (signal) => {
      const program = `
      import { Engine } from 'tidelock';
      const engine = await Engine.open({ dir: process.argv[1] });
      engine.call('SET', 'saved', '1');
      engine.call('SAVE');
      engine.call('SET', 'unsaved', '1');
      console.log('ready');
      setInterval(() => {}, 1000);`;
      const data = join(dir, 'data');
      const child = spawn(process.execPath, [...(await programArguments(program)), data]);
      let errors = '';
      child.stderr.on('data', (chunk) => void (errors += chunk));
      await new Promise<void>((resolve, reject) => {
        child.stdout.once('data', () => resolve());
        child.once('exit', () => reject(new Error(errors)));
      });
      await expect(Engine.open({ dir: data })).rejects.toThrow(DirectoryInUse);
      await expect(Engine.open({ dir: data })).rejects.toThrow('engine or server: stop it');
      await new Promise((resolve) => {
        child.once('exit', resolve);
        child.kill(signal);
      });
      const engine = await Engine.open({ dir: data });
      expect(engine.call('MGET', 'saved', 'unsaved')).toEqual(['1', '1']);
      await engine.close();
    },
  );
});

describe('Engine.load', () => {
  it('reads gzipped snapshots, and throws RdbFileError for invalid input', async () => {
    const dir = createTemporaryDirectory();
    const engine = new Engine();
    engine.call('SET', 'a', 'x'.repeat(5000));
    const path = join(dir, 'dump.rdb');
    await engine.save(path);
    writeFileSync(`${path}.gz`, gzipSync(readFileSync(path)));
    for (const source of [path, `${path}.gz`, readFileSync(path), gzipSync(readFileSync(path))]) {
      const copy = await Engine.load(source);
      expect(copy.call('STRLEN', 'a')).toBe(5000);
      await copy.close();
    }
    writeFileSync(path, '');
    await expect(Engine.load(path)).rejects.toThrow(`cannot read ${path}: the file is empty`);
    const twice = Buffer.from('REDIS0010\xfe\x00\x00\x01a\x01b\x00\x01a\x01c\xff', 'latin1');
    const unchecked = Buffer.concat([twice, Buffer.alloc(8)]);
    await expect(Engine.load(unchecked)).rejects.toThrow(
      'cannot read the bytes given: it has the key "a" twice in database 0',
    );
    await expect(Engine.load(join(dir, 'none.rdb'))).rejects.toThrow(/ENOENT/);
    await expect(Engine.load(gzipSync('no dump').subarray(0, 20))).rejects.toThrow(RdbFileError);
    await engine.close();
  });
});
