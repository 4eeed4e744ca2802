/** node-redis calls for commands newer than redis-server 7.0, with the replies of newer servers. */
import type { NewerCommandCalls } from '../../../../support/client/call-row.ts';
import { eachWithoutDelay } from '../../../../support/client/reply.ts';
import type { Client } from './client.ts';
import { all } from './server-rows.ts';

const LATER_S = 4_000_000_000;

/** Client versions differ in prototypes, and in whether they omit undefined properties. */
const plain = (reply: unknown): unknown => JSON.parse(JSON.stringify(reply));

/** Version 4 calls the fields `keys`. */
const namesIn = (reply: object): unknown => ('fields' in reply ? reply.fields : Reflect.get(reply, 'keys'));

export const newerRows: NewerCommandCalls<Client> = {
  clientNoTouch: [(c) => [c.clientNoTouch(true)], ['OK']],
  delEx: [(c) => [c.delEx('text', { condition: 'IFEQ', matchValue: 'x' }), c.delEx('text')], [0, 1]],
  digest: [(c) => [c.digest('text')], ['9555e8555c62dcfd']],
  hExpire: [(c) => [c.hExpire('hash', ['f', 'x'], 60), c.hExpire('hash', 'f', 9, 'GT')], [[1, -2], [0]]],
  hExpireAt: [(c) => [c.hExpireAt('hash', 'f', new Date(LATER_S * 1000))], [[1]]],
  hExpireTime: [
    (c) => [c.hExpireAt('hash', 'f', LATER_S), c.hExpireTime('hash', ['f', 'n'])],
    [[1], [LATER_S, -1]],
  ],
  hGetDel: [(c) => [c.hGetDel('hash', ['f', 'x']), c.hLen('hash')], [['v', null], 1]],
  hGetEx: [
    (c) => [
      c.hGetEx('hash', 'f', { expiration: { type: 'EX', value: 60 } }),
      c.hTTL('hash', 'f').then(eachWithoutDelay(60)),
    ],
    [['v'], [60]],
  ],
  hPersist: [(c) => [c.hExpire('hash', 'f', 60), c.hPersist('hash', ['f', 'n'])], [[1], [1, -1]]],
  hpExpire: [(c) => [c.hpExpire('hash', 'f', 60_000)], [[1]]],
  hpExpireAt: [(c) => [c.hpExpireAt('hash', 'f', LATER_S * 1000)], [[1]]],
  hpExpireTime: [
    (c) => [c.hpExpireAt('hash', 'f', LATER_S * 1000), c.hpExpireTime('hash', 'f')],
    [[1], [LATER_S * 1000]],
  ],
  hpTTL: [(c) => [c.hpTTL('hash', ['f', 'x'])], [[-1, -2]]],
  hScanNoValues: [(c) => [c.hScanNoValues('hash', '0').then(namesIn)], [['f', 'n']]],
  hScanNoValuesIterator: [(c) => [all(c.hScanNoValuesIterator('hash'))], [['f', 'n']]],
  // Up to version 5, this returns the field names.
  hScanValuesIterator: [(c) => [all(c.hScanValuesIterator('hash')).then((found) => found.length)], [2]],
  increx: [(c) => [c.increx('new')], [[1, 1]]],
  // RESP2 has no floats, so there they arrive as strings.
  incrExByFloat: [(c) => [c.incrExByFloat('new', 0.5).then((pair) => pair.map(Number))], [[0.5, 0.5]]],
  mSetEx: [
    (c) => [c.mSetEx({ m1: 'a', m2: 'b' }, { expiration: { type: 'EX', value: 60 } }), c.mGet(['m1', 'm2'])],
    [1, ['a', 'b']],
  ],
  hSetEx: [
    (c) => [
      c.hSetEx('hash', { f: 'w' }, { expiration: { type: 'EX', value: 60 }, mode: 'FNX' }),
      c.hSetEx('hash', { f: 'w' }, { expiration: { type: 'EX', value: 60 } }),
    ],
    [0, 1],
  ],
  hTTL: [(c) => [c.hTTL('hash', ['f', 'x'])], [[-1, -2]]],
  vAdd: [
    (c) => [c.vAdd('v', [1, 0], 'a', { SETATTR: { n: 1 } }), c.vAdd('v', [0, 1], 'a'), c.vGetAttr('v', 'a')],
    [true, false, { n: 1 }],
  ],
  vCard: [(c) => [c.vAdd('v', [1, 0], 'a'), c.vCard('v')], [true, 1]],
  vDim: [(c) => [c.vAdd('v', [1, 0], 'a'), c.vDim('v')], [true, 2]],
  vEmb: [(c) => [c.vAdd('v', [3, 4], 'a', { QUANT: 'NOQUANT' }), c.vEmb('v', 'a')], [true, [3, 4]]],
  vEmbRaw: [
    (c) => [c.vAdd('v', [3, 4], 'a', { QUANT: 'BIN' }), c.vEmbRaw('v', 'a').then(plain)],
    [true, { quantization: 'bin', raw: '\x03\0\0\0\0\0\0\0', l2Norm: 5 }],
  ],
  vGetAttr: [(c) => [c.vAdd('v', [1, 0], 'a'), c.vGetAttr('v', 'a')], [true, null]],
  vInfo: [(c) => [c.vAdd('v', [1, 0], 'a'), c.vInfo('v').then((info) => info?.['vector-dim'])], [true, 2]],
  vLinks: [
    (c) => [
      c.vAdd('v', [1, 0], 'a'),
      c.vAdd('v', [0, 1], 'b'),
      c.vLinks('v', 'a').then((layers) => layers?.at(-1)),
    ],
    [true, true, ['b']],
  ],
  vLinksWithScores: [
    (c) => [
      c.vAdd('v', [1, 0], 'a'),
      c.vAdd('v', [0, 1], 'b'),
      c.vLinksWithScores('v', 'a').then((layers) => plain(layers?.at(-1))),
    ],
    [true, true, { b: 0.5 }],
  ],
  vRandMember: [(c) => [c.vAdd('v', [1, 0], 'a'), c.vRandMember('v')], [true, 'a']],
  vRange: [(c) => [c.vAdd('v', [1, 0], 'a'), c.vRange('v', '-', '+')], [true, ['a']]],
  vRem: [(c) => [c.vAdd('v', [1, 0], 'a'), c.vRem('v', 'a'), c.vRem('v', 'a')], [true, true, false]],
  vSetAttr: [
    (c) => [c.vAdd('v', [1, 0], 'a'), c.vSetAttr('v', 'a', { n: 1 }), c.vSetAttr('v', 'b', { n: 1 })],
    [true, true, false],
  ],
  vSim: [
    (c) => [c.vAdd('v', [1, 0], 'a'), c.vAdd('v', [0, 1], 'b'), c.vSim('v', 'b')],
    [true, true, ['b', 'a']],
  ],
  vSimWithScores: [
    (c) => [
      c.vAdd('v', [1, 0], 'a'),
      c.vSetAttr('v', 'a', { n: 1 }),
      c.vSimWithScores('v', [-1, 0], { FILTER: '.n == 1' }),
    ],
    [true, true, { a: 0 }],
  ],
  xAckDel: [(c) => [c.xAckDel('stream', 'group', '9-0')], [[-1]]],
  xCfgSet: [(c) => [c.xCfgSet('stream', { IDMP_DURATION: 60 })], ['OK']],
  xDelEx: [(c) => [c.xDelEx('stream', ['1-0', '9-0'], 'DELREF')], [[1, -1]]],
  xNack: [(c) => [c.xNack('stream', 'group', 'FAIL', '1-0', { FORCE: true })], [1]],
  zRankWithScore: [
    (c) => [c.zRankWithScore('zset', 'b'), c.zRankWithScore('zset', 'x')],
    [{ rank: 1, score: 2 }, null],
  ],
  zRevRankWithScore: [(c) => [c.zRevRankWithScore('zset', 'a')], [{ rank: 2, score: 1 }]],
};
