/** Draws a request of each kind, both for the specification and, through the client's own builders, for the scripts. */

import type { NewValue } from '../../../../src/locks/redlock/message/lock-value.ts';
import { parseReleased } from '../../../../src/locks/redlock/message/release-reply.ts';
import type { Request } from '../../../../src/locks/redlock/message/request.ts';
import { acquireRequest } from '../../../../src/locks/redlock/script/acquire.ts';
import { admitRequest } from '../../../../src/locks/redlock/script/admit.ts';
import { adoptRequest, undoAdoptionRequest } from '../../../../src/locks/redlock/script/adopt.ts';
import { evictionsRequest } from '../../../../src/locks/redlock/script/evictions.ts';
import { extendRequest, parseExtended } from '../../../../src/locks/redlock/script/extend.ts';
import { createServerList, identifyRequest } from '../../../../src/locks/redlock/script/identify.ts';
import { inspectRequest } from '../../../../src/locks/redlock/script/inspect.ts';
import { joinRequest } from '../../../../src/locks/redlock/script/join.ts';
import { peekRequest } from '../../../../src/locks/redlock/script/peek.ts';
import { queueRequest } from '../../../../src/locks/redlock/script/queue.ts';
import { raiseTokenRequest } from '../../../../src/locks/redlock/script/raise.ts';
import { releaseRequest } from '../../../../src/locks/redlock/script/release.ts';
import { scanRequest } from '../../../../src/locks/redlock/script/scan.ts';
import { readLockRequest, shareRequest } from '../../../../src/locks/redlock/script/share.ts';
import {
  lockKeyOnlyExtendRequest,
  lockKeyOnlyReleaseRequest,
} from '../../../../src/locks/redlock/script/touch.ts';
import { touchBackup as touchBackupRequest } from '../../../../src/locks/redlock/script/touch-backup.ts';
import { unlockRequest } from '../../../../src/locks/redlock/script/unlock.ts';
import {
  leaveQueueRequest,
  reservingPosition,
  waitRequest,
} from '../../../../src/locks/redlock/script/wait.ts';
import { writerWaitingRequest } from '../../../../src/locks/redlock/script/want.ts';
import { dateEvictions, touchBackup } from '../backup.ts';
import { identify } from '../identify.ts';
import * as spec from '../lock.ts';
import { line, scan } from '../queue.ts';
import { type Admission, admit, inspect } from '../restart.ts';
import type { Reply, Resource, Server } from '../state.ts';
import { type Draw, PERMIT_WAITERS, WAITERS } from './draw.ts';
import { keysOf, lineKeysOf, RECORD } from './encode.ts';
import { drawJobRequest } from './job.ts';

/** The first list's ID is a prefix of the second's. */
const SERVER_LISTS = [
  ['x', 'y'],
  ['x', 'y', 'z'],
  [undefined, 'x', 'y'],
].map((identities) =>
  createServerList(
    identities.map((identity, index) => ({ identity, name: `host-${index}%3A6379` })),
    1,
  ),
);

export interface DrawnRequest {
  readonly value: string;
  readonly request: Request;
  readonly resourcesIn?: (server: Server) => readonly Resource[];
  readonly apply: (server: Server) => Reply;
}

/** Draws a claim. `on` gives it for the specification, whose resources are those of the copy that it changes. */
function drawClaim(draw: Draw, isPlain: boolean, knownShare: number, maxCount?: number) {
  const indexes = draw.indexes(maxCount);
  const resourcesIn = ({ resources }: { resources: Resource[] }) => indexes.map((index) => resources[index]!);
  const resources = resourcesIn(draw.state);
  const value = draw.value(resources, knownShare) as NewValue;
  const [ttlMs, token] = [draw.ttlMs(resources), draw.token(resources)];
  const isReader = resources.some(
    ({ lock, listedReaders }) =>
      (lock?.kind === 'shared' && lock.deadlines.has(value)) || listedReaders?.has(value),
  );
  const isWriter = resources.some(
    ({ lock, backup }) =>
      (lock?.kind === 'exclusive' && lock.value === value) || backup?.holder?.value === value,
  );
  return {
    ...{ resources, value, ttlMs, token, isReader, isWriter },
    claim: { value, resources: resources.map(({ name }) => keysOf(name, isPlain)) },
    on: (server: Server, changes?: Partial<spec.Claim>) => ({
      resources: resourcesIn(server),
      value,
      ttlMs,
      token,
      ...changes,
    }),
  };
}

type DrawnClaim = ReturnType<typeof drawClaim>;
type Drawer = (draw: Draw, isPlain: boolean) => DrawnRequest | undefined;
type Pair = readonly [Request, DrawnRequest['apply']];

/** @param knownShare how often the request's value is one that the server stores */
function kind(
  knownShare: number,
  create: (c: DrawnClaim, draw: Draw, isPlain: boolean) => Pair | false,
  maxCount?: number,
): Drawer {
  return (draw, isPlain) => {
    const claim = drawClaim(draw, isPlain, knownShare, maxCount);
    const pair = create(claim, draw, isPlain);
    const resourcesIn = (server: Server) => claim.on(server).resources;
    return pair ? { value: claim.value, request: pair[0], resourcesIn, apply: pair[1] } : undefined;
  };
}

function drawExtension(c: DrawnClaim, draw: Draw, isPlain: boolean): Pair | false {
  const { claim, ttlMs, token } = c;
  const { until } = draw.state.record;
  const isReader = c.isReader || (!c.isWriter && !isPlain && draw.chance(0.3));
  const isConfirmation = draw.chance(0.5);
  const insistsOn = until !== undefined && draw.chance(0.4) ? draw.near([until]) : undefined;
  const terms = { ttlMs, token, action: isConfirmation ? 'assert' : 'extend' } as const;
  const request = extendRequest(
    { ...claim, ...(isReader && { mode: 'shared' }) },
    { ...terms, ...(insistsOn !== undefined && { insistsOn: String(insistsOn) }) },
  );
  // No client uses one value in both modes.
  return (
    !(isReader && c.isWriter) && [
      request,
      (server) => spec.extend(server, { ...c.on(server), isReader, isConfirmation, insistsOn }),
    ]
  );
}

function drawAdoption(c: DrawnClaim, draw: Draw, isUndo: boolean): Pair | false {
  const spent = c.resources.flatMap(({ tombstones }) =>
    [...tombstones].flatMap(([value, { adopter }]) => (adopter ? value : [])),
  );
  const sender =
    spent.length > 0 && draw.chance(isUndo ? 0.9 : 0.2) ? draw.pick(spent) : draw.value(c.resources, 0.9);
  const tombstoneMs = draw.pick([0, 500]);
  const adoption = { ttlMs: c.ttlMs, tombstoneMs, sender: { value: sender, token: c.token } };
  const request = isUndo ? undoAdoptionRequest(c.claim, adoption) : adoptRequest(c.claim, adoption);
  const undo = (server: Server) =>
    spec.undoAdoption({ ...server, client: { ...server.client, tombstoneMs } }, c.on(server), sender);
  return (
    sender !== c.value && [request, isUndo ? undo : (server) => spec.adopt(server, c.on(server), sender)]
  );
}

function drawWait(c: DrawnClaim, draw: Draw, clients: readonly string[]): Pair {
  const client = draw.pick(clients);
  // A client keeps its ticket, but two clients can have the same.
  const place = {
    client,
    ticket: client === clients[2] ? 3 : 5,
    previousValue: draw.pick(['-', '-', draw.value(c.resources, 0.5)]),
  };
  const ttlMs = draw.chance(0.1) ? 0 : c.ttlMs;
  const request =
    ttlMs === 0 ? leaveQueueRequest(c.claim, place) : waitRequest(c.claim, ttlMs, c.token - 1, place);
  return [
    request,
    (server) => spec.wait(server, c.on(server, { ttlMs }), client, place.ticket, place.previousValue),
  ];
}

function drawGather(c: DrawnClaim, draw: Draw): Pair {
  const [reservation, ticket] = draw.pick([
    ['ra@x', 4],
    ['rb@y', 5],
  ]);
  if (draw.chance(0.15)) {
    const request = leaveQueueRequest(
      { ...c.claim, value: reservation },
      reservingPosition(ticket, reservation),
    );
    return [request, (server) => spec.gather(server, c.on(server, { ttlMs: 0 }), ticket, reservation)];
  }
  const request = waitRequest(c.claim, c.ttlMs, c.token - 1, reservingPosition(ticket, reservation));
  return [request, (server) => spec.gather(server, c.on(server), ticket, reservation)];
}

function drawAdmission(draw: Draw): Admission {
  const { record, nowMs } = draw.state;
  const { high = 0, until = nowMs, mark = '|x' } = record;
  const initialCounter = Math.max(0, draw.near([1, high, high + 70, nowMs]));
  const markers = draw.pick([[mark], ['p1|y', mark, 'z'], [`${mark}1`, `1${mark}`]]);
  return draw.pick<Admission>([
    { step: 'bootstrap', initialCounter, markers },
    { step: 'quarantine', durationMs: 10_102 },
    { step: 'recover', initialCounter, untilMs: draw.near([until]) },
  ]);
}

export function admission(step: Admission): DrawnRequest {
  const request = admitRequest(RECORD, step);
  return { value: '', request, apply: (server) => admit(server, step) };
}

export const REQUESTS = {
  acquire: kind(0.2, (c) => [
    acquireRequest(c.claim, c.ttlMs, c.token - 1),
    (server) => spec.acquire(server, c.on(server)),
  ]),
  copy: kind(0.3, (c) => [
    joinRequest(c.claim, c.ttlMs, c.token),
    (server) => spec.copy(server, c.on(server)),
  ]),
  share: kind(0.2, (c, draw, isPlain) => {
    const [isCopy, claim] = [draw.chance(0.3), { ...c.claim, mode: 'shared' } as const];
    const request = isCopy
      ? shareRequest(claim, c.ttlMs, c.token, 'copy')
      : readLockRequest(claim, c.ttlMs, c.token - 1);
    return !isPlain && [request, (server) => spec.share(server, c.on(server), isCopy)];
  }),
  want: kind(0, (c, draw) => {
    const ttlMs = draw.pick([0, c.ttlMs, c.ttlMs]);
    return [
      writerWaitingRequest(c.claim.resources, ttlMs, 'gone'),
      (server) => spec.want(server, c.on(server, { ttlMs }), 'gone'),
    ];
  }),
  raise: kind(0.8, (c) => [
    raiseTokenRequest(c.claim, c.token),
    (server) => spec.raise(server, c.on(server)),
  ]),
  wait: kind(0.1, (c, draw) => drawWait(c, draw, WAITERS), 1),
  gather: kind(0.1, drawGather),
  permit: kind(0.1, (c, draw, isPlain) => !isPlain && drawWait(c, draw, PERMIT_WAITERS), 1),
  scan: kind(0, (c, draw, isPlain) => {
    const client = draw.pick(['a', 'b', undefined]);
    return (
      !isPlain && [
        scanRequest(c.claim.resources, client),
        (server) => scan(server, c.on(server).resources, client),
      ]
    );
  }),
  adopt: kind(0.15, (c, draw) => drawAdoption(c, draw, false)),
  undo: kind(0.9, (c, draw) => drawAdoption(c, draw, true)),
  extend: kind(0.5, drawExtension),
  touch: kind(0.8, (c, draw) => {
    const ttlMs = draw.pick([0, c.ttlMs, c.ttlMs]);
    return [
      ttlMs === 0 ? lockKeyOnlyReleaseRequest(c.claim) : lockKeyOnlyExtendRequest(c.claim, ttlMs),
      (server) => spec.touch(server, c.on(server, { ttlMs })),
    ];
  }),
  'touch backup': kind(0.8, (c, draw) => {
    const action = draw.pick(['extend', 'extend-if-any', 'release'] as const);
    const amount = action === 'release' ? draw.pick([0, 1]) : c.ttlMs;
    const request = touchBackupRequest(c.claim, { action, amount }, { restartRecordKeyFor: () => RECORD });
    const parse = action === 'release' ? parseReleased : parseExtended;
    return [{ ...request, parse }, (server) => touchBackup(server, c.on(server), action, amount)];
  }),
  release: kind(0.85, (c, draw) => {
    const audience = draw.pick(['waiters', 'waiters', 'waiters', 'nobody', 'sweep'] as const);
    const revokedMs = draw.chance(0.2) ? c.ttlMs : 0;
    const request = releaseRequest(c.claim, audience, 1, revokedMs);
    return [request, (server) => spec.release(server, c.on(server), audience, revokedMs)];
  }),
  unlock: kind(0.85, (c) => [unlockRequest(c.claim, 1), (server) => spec.unlock(server, c.on(server))], 1),
  peek: kind(
    0,
    (c, _, isPlain) => [
      peekRequest(keysOf(c.resources[0]?.name ?? '', isPlain)),
      (server) => spec.peek(server, c.on(server)),
    ],
    1,
  ),
  line: kind(0, (c, draw) => {
    const [client, ticket, lifeMs] = [
      draw.pick(WAITERS),
      draw.pick([0, 0, 0, 2, 3, -1, -2]),
      draw.pick([500, 2_000]),
    ];
    const request = queueRequest(
      c.resources.map(({ name }) => lineKeysOf(name)),
      ticket >= 0 ? 'stay' : ticket === -1 ? 'leave' : 'give-up',
      { waiter: client, ticket, lifeMs },
    );
    return [request, (server) => line(server, c.on(server).resources, client, ticket, lifeMs)];
  }),
  schedule: drawJobRequest,
  inspect: kind(0, ({ value }) => [inspectRequest(RECORD, value), (server) => inspect(server, value)]),
  identify: kind(0, ({ value }, draw) => {
    const { nowMs } = draw.state;
    const params = {
      name: value,
      graceMs: draw.pick([10_102, 60_602]),
      list: draw.pick([...SERVER_LISTS, undefined]),
      admission: draw.pick(['never', 'current', 'earlier'] as const),
      rank: draw.pick([undefined, undefined, nowMs - 5_000, nowMs + 5]),
      readAtMs: draw.pick([0, nowMs - 3_000, nowMs]),
      leaseMs: draw.pick([1_000, 10_000, 3_600_000]),
      withdrawn: SERVER_LISTS.filter(() => draw.chance(0.15)).map(({ id }) => id),
    };
    return [identifyRequest(params), (server) => identify(server, params)];
  }),
  evictions: kind(0, (_, draw) => {
    const [node, sighting] = [
      draw.pick(['n1', 'n12']),
      `p1//allkeys-lru/${draw.pick([1, 12])}@${draw.state.nowMs}`,
    ];
    const request = evictionsRequest(node, sighting);
    return [request, (server) => dateEvictions(server, node, sighting)];
  }),
  admit: (draw) => admission(drawAdmission(draw)),
} satisfies Record<string, Drawer>;
