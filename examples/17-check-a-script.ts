/**
 * Lints a Lua script, fixes it, and then runs it with coverage to find the branches that weren't tested.
 * Run: npm run example -- examples/17-check-a-script.ts
 */
import { Engine } from 'tidelock';
import { lintScript } from 'tidelock/lint';

/** Gives each visitor one coupon, until none are left. */
const draft = `
local left = redis.call('GET', KEYS[1])
if left == nil then return 'closed' end
if left > 0 and redis.call('SETNX', KEYS[2], 1) == 1 then
  redis.call('DECR', KEYS[1])
  return 'coupon'
end
return 'none'
`;

console.log('the draft:');
for (const { line, severity, message } of lintScript(draft))
  console.log(`  line ${line}, ${severity}: ${message}`);

const script = draft.replace('left == nil', 'not left').replace('left > 0', 'tonumber(left) > 0');
console.log(`the script: ${lintScript(script).length} findings`);

const engine = new Engine({ coverage: true });
engine.call('SET', 'coupons', 1);
for (const visitor of ['ann', 'ben', 'ann'])
  console.log(`  ${visitor}: ${engine.eval(script, ['coupons', `had:${visitor}`])}`);

const [covered] = engine.coverage;
const untested = covered?.branches.filter(({ hits }) => hits.includes(0)).map(({ line }) => line);
console.log(`conditions that had only one outcome: line ${untested?.join(', ')}`);
await engine.close();
