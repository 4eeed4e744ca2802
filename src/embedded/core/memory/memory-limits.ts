/** MemoryLimits: applies the configured limits for data (`maxmemory`), client memory and client output buffers. */
import { ClientMemory, type ClientMemoryHost } from '../client/client-memory.ts';
import {
  formatOutputLimits,
  NO_OUTPUT_LIMITS,
  type OutputLimit,
  type OutputLimits,
  parseOutputLimits,
} from '../parameter/output-limit.ts';
import { Eviction, type EvictionHost } from './eviction.ts';

/** The parts of the engine that MemoryLimits depends on. */
export interface MemoryLimitsHost extends EvictionHost, ClientMemoryHost {
  readonly world: EvictionHost['world'];
  readonly compat: EvictionHost['compat'] & ClientMemoryHost['compat'];
  readonly clients: EvictionHost['clients'] & ClientMemoryHost['clients'];
  readonly keyspace: EvictionHost['keyspace'];
  readonly stats: EvictionHost['stats'] & ClientMemoryHost['stats'];
  readonly executor: EvictionHost['executor'] & {
    setRejectionSource(part: 'memory', isOn: boolean): void;
  };
}

export class MemoryLimits {
  /** Enforces `maxmemory`. Undefined if there is no limit. */
  eviction: Eviction | undefined;
  /** Enforces `maxmemory-clients`. Undefined if there is no limit. */
  clientMemory: ClientMemory | undefined;
  outputLimits: OutputLimits = NO_OUTPUT_LIMITS;
  readonly #host: MemoryLimitsHost;

  constructor(host: MemoryLimitsHost) {
    this.#host = host;
  }

  /** The output limit for replicas. As in Redis, it is at least the backlog's size, or a partial resync could never finish. */
  get replicaOutputLimit(): OutputLimit {
    const limit = this.outputLimits.slave;
    const backlogBytes = this.#host.config['repl-backlog-size'];
    return limit.hardBytes > 0 && limit.hardBytes < backlogBytes
      ? { ...limit, hardBytes: backlogBytes }
      : limit;
  }

  /** Applies the current configuration. Call this at startup and whenever one of these settings changes. */
  applyConfig(): void {
    const { config, keyspace, executor } = this.#host;
    keyspace.applyEvictionPolicy(config['maxmemory-policy']);
    const isLimited = config.maxmemory > 0;
    if (!isLimited) this.eviction?.stop();
    this.eviction = isLimited ? (this.eviction ?? new Eviction(this.#host)) : undefined;
    executor.setRejectionSource('memory', isLimited);
    const limitsClients = !/^0%?$/.test(String(config['maxmemory-clients']));
    this.clientMemory = limitsClients ? new ClientMemory(this.#host) : undefined;
    const limits = parseOutputLimits(config['client-output-buffer-limit'], this.outputLimits);
    if (!('problem' in limits)) this.outputLimits = limits;
    config['client-output-buffer-limit'] = formatOutputLimits(this.outputLimits);
  }
}
