/** Records the scripts that run on a real server by using MONITOR, so that the application can be in any language. */
import { type ByteString, bytes, fromText } from '../../base/bytes.ts';
import { ErrorReply, type Reply, Status } from '../../base/reply.ts';
import { sha1Hex } from '../../embedded/scripting/redis-library.ts';
import { type RecordedScript, UsageRecorder } from '../../script-tools/portable/usage-recorder.ts';
import { connect, type RemoteConnection, type TlsOptions } from '../data/connection.ts';
import type { ServerUrl } from '../data/server-url.ts';
import { readMonitorLine } from './monitor-line.ts';
import { MonitoredScripts } from './monitored-scripts.ts';

export interface Recording {
  readonly scripts: readonly RecordedScript[];
  /** False if the server closed the connection early. */
  readonly isComplete: boolean;
}

/** Stops recording, and resolves to the scripts that ran. */
export type StopMonitoring = () => Promise<Recording>;

/**
 * @param texts returns the project's scripts, to identify those that the server had already cached and MONITOR only
 * shows by SHA1
 * @throws Error with a one-line message for the user
 */
export async function watchServer(
  url: ServerUrl,
  tls: TlsOptions,
  texts: () => readonly string[],
): Promise<StopMonitoring> {
  // Use three connections, because each handles only one request at a time.
  const remote = await connect(url, tls);
  const markerConnection = await connect(url, tls);
  const connection = await connect(url, tls);
  const recorder = new UsageRecorder();
  let known: ReadonlyMap<ByteString, ByteString> | undefined;
  const scripts = new MonitoredScripts(
    recorder,
    async (sha) => (await fetchScriptSource(remote, sha)) ?? (known ??= indexBySha(texts())).get(sha),
  );
  for (const source of await fetchLibraries(remote)) scripts.addLibrary(source);
  let work = Promise.resolve();
  const monitor = new Monitor(url.displayAddress, markerConnection, (line, isRaw) => {
    const read = readMonitorLine(line, isRaw);
    if (read !== undefined) work = work.then(() => scripts.processLine(read));
  });
  const close = (): void => {
    for (const each of [remote, markerConnection, connection]) each.close();
  };
  try {
    await monitor.startMonitoring(connection);
  } catch (error) {
    close();
    throw error;
  }
  return async () => {
    const isComplete = await monitor.waitForMarker();
    if (!isComplete)
      console.error(
        `${url.displayAddress} closed the connection, so scripts that ran after that were not recorded.`,
      );
    await work;
    close();
    return { scripts: recorder.takeUpdatedScripts().map(([, script]) => script), isComplete };
  };
}

/** A marker that no application sends. It contains a quote, to detect whether this server's MONITOR escapes quotes. */
const ECHO_MARKER = 'tidelock" portable';

class Monitor {
  readonly #displayAddress: string;
  readonly #markerConnection: RemoteConnection;
  readonly #onLine: (line: string, isRaw: boolean) => void;
  #streamEnded: Promise<void> = Promise.resolve();
  #isOutputUnescaped = false;
  #onMarker: () => void = () => undefined;

  constructor(
    displayAddress: string,
    markerConnection: RemoteConnection,
    onLine: (line: string, isRaw: boolean) => void,
  ) {
    this.#displayAddress = displayAddress;
    this.#markerConnection = markerConnection;
    this.#onLine = onLine;
  }

  /** @throws Error if the server rejects MONITOR */
  async startMonitoring(connection: RemoteConnection): Promise<void> {
    const first = new Promise<Reply>((resolve) => {
      let take = (reply: Reply): void => {
        take = (line) => this.#handleReply(line);
        resolve(reply);
      };
      this.#streamEnded = connection.streamReplies([bytes('MONITOR')], (reply) => take(reply));
    });
    const reply = await Promise.race([first, this.#streamEnded]);
    if (reply instanceof ErrorReply) throw this.#createRefusalError('MONITOR', reply);
    if (!(await this.waitForMarker()))
      throw new Error(`${this.#displayAddress} closed the connection after MONITOR. ${ACL_ADVICE}`);
  }

  #handleReply(reply: Reply): void {
    if (!(reply instanceof Status)) return;
    if (/"tidelock\\?" portable"$/.test(reply.text)) {
      this.#isOutputUnescaped = !reply.text.includes('\\');
      this.#onMarker();
    } else this.#onLine(reply.text, this.#isOutputUnescaped);
  }

  /**
   * Sends the marker and waits for MONITOR to show it, so that all earlier commands have been read. Resolves to false
   * if the connection closed.
   */
  async waitForMarker(): Promise<boolean> {
    const seen = new Promise<true>((resolve) => {
      this.#onMarker = () => resolve(true);
    });
    const reply = await this.#markerConnection
      .call([bytes('ECHO'), bytes(ECHO_MARKER)])
      .catch(() => undefined);
    if (reply instanceof ErrorReply) throw this.#createRefusalError('ECHO', reply);
    return (await Promise.race([seen, this.#streamEnded])) ?? false;
  }

  #createRefusalError(command: string, { text }: ErrorReply): Error {
    return new Error(
      `${this.#displayAddress} rejected ${command}: ${text.replace(/\.$/, '')}. ${ACL_ADVICE}`,
    );
  }
}

const ACL_ADVICE =
  'Allow it with ACL SETUSER <name> +monitor +echo, or use your own server: managed services often disable MONITOR.';

/** Indexes scripts by SHA1. Applications may trim a script before sending it, so the trimmed text is indexed too. */
function indexBySha(texts: readonly string[]): ReadonlyMap<ByteString, ByteString> {
  const all = texts.flatMap((text) => [text, text.trim()]).map(fromText);
  return new Map(all.map((text) => [sha1Hex(text), text]));
}

/** Asks the server for a script's source. Only Valkey supports SCRIPT SHOW. */
async function fetchScriptSource(remote: RemoteConnection, sha: ByteString): Promise<ByteString | undefined> {
  const reply = await remote.call([bytes('SCRIPT'), bytes('SHOW'), sha]).catch(() => undefined);
  return typeof reply === 'string' ? reply : undefined;
}

async function fetchLibraries(remote: RemoteConnection): Promise<readonly ByteString[]> {
  const reply = await remote.call(['FUNCTION', 'LIST', 'WITHCODE'].map(bytes));
  const libraries = Array.isArray(reply) ? (reply as readonly Reply[]) : [];
  return libraries.flatMap((library) => {
    const fields = Array.isArray(library) ? (library as readonly Reply[]) : [];
    const code = fields[fields.indexOf(bytes('library_code')) + 1];
    return typeof code === 'string' ? [code] : [];
  });
}
