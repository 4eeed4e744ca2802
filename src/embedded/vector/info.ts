/** Commands that inspect a vector set: VCARD, VDIM, VINFO, VLINKS and VRANDMEMBER. */
import { bytes } from '../../base/bytes.ts';
import { EMPTY_ARRAY, ErrorReply, MapReply, NULL_ARRAY, Status } from '../../base/reply.ts';
import { integerArg, isKeyword } from '../core/command/argument.ts';
import { arg } from '../core/command/command.ts';
import { keyAt } from '../core/command/key-spec.ts';
import { distinctRandomIndexes, randomIndex, randomIndexesWithRepeats } from '../core/command/sample.ts';
import { command } from '../core/run/handler.ts';
import { baseSpec, checkArity, scoreReply } from './argument.ts';
import { QUANTIZATION_NAMES } from './element.ts';
import { lookUpVectorSetForRead } from './vector-set.ts';

const KEY_NOT_FOUND = new ErrorReply('ERR key does not exist');
const COUNT_NOT_INTEGER = new ErrorReply('ERR COUNT value is not an integer');

const readOnlySpec = {
  ...baseSpec,
  complexity: 'O(1)',
  flags: 'readonly fast',
  acl: 'read fast',
  keys: [keyAt(1, 'RO')],
  syntax: 'key',
} as const;

export const vcard = command(
  { ...readOnlySpec, name: 'vcard', summary: 'Returns the number of elements in a vector set.' },
  (ctx, argv) => {
    checkArity(argv, 2);
    return lookUpVectorSetForRead(ctx, arg(argv, 1))?.size ?? 0;
  },
);

export const vdim = command(
  { ...readOnlySpec, name: 'vdim', summary: 'Returns the dimension of the vectors in a vector set.' },
  (ctx, argv) => {
    checkArity(argv, 2);
    const set = lookUpVectorSetForRead(ctx, arg(argv, 1));
    if (set === undefined) throw KEY_NOT_FOUND;
    return set.settings.dimension;
  },
);

export const vinfo = command(
  {
    ...readOnlySpec,
    name: 'vinfo',
    reply: 'other?',
    summary: 'Returns the size and settings of a vector set.',
  },
  (ctx, argv) => {
    checkArity(argv, 2);
    const set = lookUpVectorSetForRead(ctx, arg(argv, 1));
    if (set === undefined) return NULL_ARRAY;
    const { dimension, quantization, links, projection } = set.settings;
    return new MapReply([
      ...[new Status(bytes('quant-type')), QUANTIZATION_NAMES[quantization]],
      ...[new Status(bytes('hnsw-m')), links],
      ...[new Status(bytes('vector-dim')), dimension],
      ...[new Status(bytes('projection-input-dim')), projection?.inputDimension ?? 0],
      ...[new Status(bytes('size')), set.size],
      ...[new Status(bytes('max-level')), set.graph.layers.length - 1],
      ...[new Status(bytes('attributes-count')), set.attributeCount],
      ...[new Status(bytes('vset-uid')), set.id],
      ...[new Status(bytes('hnsw-max-node-uid')), set.lastSequenceNumber],
    ]);
  },
);

export const vlinks = command(
  {
    ...readOnlySpec,
    name: 'vlinks',
    summary: 'Returns the neighbours of an element in each layer of the HNSW graph, highest layer first.',
    keys: [keyAt(1, 'RO ACCESS')],
    syntax: 'key element [WITHSCORES]',
    reply: 'other?',
  },
  (ctx, argv) => {
    const withScores = argv.length === 4 && isKeyword(argv[3], 'WITHSCORES');
    checkArity(argv, 3, withScores ? 4 : 3);
    const set = lookUpVectorSetForRead(ctx, arg(argv, 1));
    const index = set?.indexOf(arg(argv, 2)) ?? -1;
    if (set === undefined || index < 0) return null;
    const layers = set.graph.layers.filter((layer) => layer.has(index)).reverse();
    return layers.map((layer) => {
      const linked = [...layer.linksOf(index)];
      const elements = linked.map((other) => set.elementAt(other));
      if (!withScores) return elements;
      const distances = set.distancesFrom(index, linked);
      return new MapReply(elements.flatMap((element, at) => [element, scoreReply(distances[at]!)]));
    });
  },
);

export const vrandmember = command(
  {
    ...baseSpec,
    name: 'vrandmember',
    summary: 'Returns random elements of a vector set.',
    complexity: 'O(N) where N is the count',
    flags: 'readonly',
    acl: 'read slow',
    keys: [keyAt(1, 'RO ACCESS')],
    tips: ['nondeterministic_output'],
    syntax: 'key [count]',
    reply: 'string? | string[] with count',
  },
  (ctx, argv) => {
    checkArity(argv, 2, 3);
    const countText = argv[2];
    const count = countText === undefined ? 1 : integerArg(countText, COUNT_NOT_INTEGER);
    const set = lookUpVectorSetForRead(ctx, arg(argv, 1));
    if (set === undefined) return countText === undefined ? null : EMPTY_ARRAY;
    const random = () => ctx.world.random();
    if (countText === undefined) return set.elementAt(randomIndex(set.size, random));
    const indexes =
      count < 0
        ? randomIndexesWithRepeats(set.size, -count, random)
        : distinctRandomIndexes(set.size, count, random);
    return indexes.map((index) => set.elementAt(index));
  },
);
