/** Compares Valkey's per-database ACL rules for the commands that follow a SELECT in a transaction. */
import { differential, exact, splitRequests } from '../../../support/commands/differential.ts';
import { VALKEY_9 } from '../../../support/redis/newer-server.ts';

const SELECTORS = ['(db=0 ~* +@all -@read)', '(db=2 ~* +@all -@write)', '(alldbs +select)'];

/** Runs requests as a user who may only write in database 0, and only read in database 2. */
const asUser = (requests: string) => [
  exact('ACL', 'SETUSER', 'u', 'reset', 'on', 'nopass', ...SELECTORS),
  ...splitRequests(`AUTH u x | ${requests} | AUTH default x | SELECT 0 | DBSIZE`),
];

differential(
  'a SELECT in a transaction',
  [
    ['a forbidden write aborts everything', ...asUser('MULTI | SET a 1 | SELECT 2 | SET b 1 | EXEC')],
    ['an allowed read runs', ...asUser('MULTI | SET a 1 | SELECT 2 | GET a | EXEC')],
    ['DISCARD forgets it', ...asUser('MULTI | SELECT 2 | DISCARD | SET a 1')],
    ['an invalid index is ignored', ...asUser('MULTI | SELECT 99 | SET a 1 | SELECT x | SET b 1 | EXEC')],
  ],
  { server: VALKEY_9, compat: 'valkey-9.1' },
);
