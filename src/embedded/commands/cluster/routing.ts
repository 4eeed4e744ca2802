/** ASKING, READONLY and READWRITE, which control how a connection's requests are routed in a cluster. */
import { command } from '../../core/run/handler.ts';
import { dispatchToCluster } from './dispatch.ts';

const baseSpec = {
  group: 'cluster',
  since: '3.0.0',
  complexity: 'O(1)',
  arity: 1,
  flags: 'loading stale fast',
  acl: 'fast connection',
  syntax: '',
} as const;

export const asking = command(
  { ...baseSpec, name: 'asking', flags: 'fast', summary: 'Lets the next command follow an ASK redirection.' },
  dispatchToCluster('asking'),
);

export const readonly = command(
  { ...baseSpec, name: 'readonly', summary: 'Lets this connection read from a replica.' },
  dispatchToCluster('readonly'),
);

export const readwrite = command(
  { ...baseSpec, name: 'readwrite', summary: 'Ends the effect of READONLY for this connection.' },
  dispatchToCluster('readwrite'),
);
