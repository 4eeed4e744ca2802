/** Commands and options added after 7.0, except hash field expiry. Servers that lack them reject them. */
import { differential, exact, type Scenario, splitRequests } from '../../../support/commands/differential.ts';
import { NEWER_SERVERS } from '../../../support/redis/newer-server.ts';

const SCENARIOS: readonly Scenario[] = [
  [
    'SET with IFEQ',
    ...splitRequests(
      `SET k a
       SET k b IFEQ a
       SET k b IFEQ x
       SET k c IFEQ b GET
       SET k c IFEQ x GET
       SET nokey c IFEQ x
       SET nokey c IFEQ x GET
       SET k c IFEQ
       SET k c IFEQ c NX
       SET k c NX IFEQ c
       SET k c IFEQ c XX
       SET k c IFEQ c IFEQ c
       SET k c IFEQ c EX 100
       SET k c IFEQ c KEEPTTL
       TTL k
       SET k c IFNE c
       RPUSH l a
       SET l x IFEQ a
       SET l x IFEQ a GET`,
    ),
  ],
  [
    'DELIFEQ',
    ...splitRequests(
      `SET k c
       RPUSH l a
       DELIFEQ k x
       DELIFEQ k c
       DELIFEQ k c
       DELIFEQ l a
       DELIFEQ l
       DELIFEQ l a b
       DELIFEQ nok a
       SET n 123
       DELIFEQ n 123
       SET n 123
       DELIFEQ n 0123`,
    ),
  ],
  [
    'MSETEX',
    ...splitRequests(
      `RPUSH l a
       MSETEX 1 a 1
       MSETEX 2 a 1 b 2 EX 100
       TTL b
       MSETEX 2 a 1 b 2
       TTL b
       MSETEX 2 a 1 b 2 EX 100 KEEPTTL
       MSETEX 2 a 1 b 2 KEEPTTL
       MSETEX 2 a 1 c 2 NX
       MSETEX 2 a 1 c 2 XX
       MSETEX 2 c 1 d 2 NX PX 5000
       MSETEX 2 c 1 d 2 PX 5000 XX
       MSETEX 2 c 1 d 2 PX 5000 XX NX
       MSETEX 2 c 1 d 2 PX 5000 PX 30000
       MSETEX 2 c 1 d 2 XX XX
       MSETEX 2 c 1 d 2 PX
       MSETEX 2 c 1 d 2 PX 0
       MSETEX 2 c 1 d 2 PX -1
       MSETEX 2 c 1 d 2 PX x
       MSETEX 2 c 1 d 2 EX 9223372036854775807
       MSETEX 2 c 1 d 2 EXAT 1
       EXISTS c d
       MSETEX 2 c 1 d 2 PXAT 99999999999999
       PEXPIRETIME c
       MSETEX 0 c 1 d 2
       MSETEX -1 c 1 d 2
       MSETEX x c 1 d 2
       MSETEX 3 c 1 d 2
       MSETEX 1 c 1 d 2
       MSETEX 9223372036854775807 c 1 d 2
       MSETEX 2147483648 c 1 d 2
       MSETEX 2 c 1 c 2 NX
       MSETEX 2 e 1 e 2 NX
       GET e
       MSETEX 1 a
       MSETEX 1 l x
       TYPE l
       COMMAND GETKEYS MSETEX 2 c 1 d 2 PX 5000
       COMMAND GETKEYSANDFLAGS MSETEX 2 c 1 d 2 PX 5000`,
    ),
  ],
  [
    'ZRANK with WITHSCORE',
    ...splitRequests(
      `RPUSH l a
       ZADD z 1 a 2.5 b
       ZRANK z b WITHSCORE
       ZREVRANK z b WITHSCORE
       ZRANK z x WITHSCORE
       ZRANK x x WITHSCORE
       ZRANK z b FOO
       ZRANK z b WITHSCORE x
       ZRANK l b WITHSCORE`,
    ),
  ],
  [
    'HSCAN NOVALUES and ZSCAN NOSCORES',
    ...splitRequests(
      `ZADD z 1 a 2.5 b
       SADD s a
       ZSCAN z 0 NOSCORES
       ZSCAN z 0 COUNT 10 NOSCORES MATCH a
       ZSCAN z 0 NOVALUES
       HSET h f v g w
       HSCAN h 0 NOVALUES
       HSCAN h 0 NOVALUES COUNT 10 MATCH f
       HSCAN h 0 NOSCORES
       SSCAN s 0 NOVALUES
       SCAN 0 NOVALUES
       SCAN 0 NOSCORES
       ZSCAN nokey 0 NOSCORES
       ZSCAN nokey 0 FOO
       HSCAN nokey 0 NOVALUES`,
    ),
  ],
  [
    'XREAD with +',
    ...splitRequests(
      `XADD x 1-1 a b
       XADD x 2-1 c d
       XREAD STREAMS x +
       XREAD COUNT 5 STREAMS x +
       XREAD STREAMS x nokey + +
       XREAD STREAMS nokey +
       XDEL x 2-1
       XREAD STREAMS x +
       XTRIM x MAXLEN 0
       XREAD STREAMS x +
       XGROUP CREATE x g 0
       XREADGROUP GROUP g c STREAMS x +`,
    ),
  ],
  [
    'SCRIPT SHOW',
    exact('SCRIPT', 'LOAD', 'return 1'),
    ...splitRequests(
      `SCRIPT SHOW e0e1f9fabfc9d4800c877a703b823ac0578ff8db | SCRIPT SHOW E0E1F9FABFC9D4800C877A703B823AC0578FF8DB
       SCRIPT SHOW x | SCRIPT SHOW`,
    ),
  ],
  [
    'WAITAOF with the AOF disabled',
    ...splitRequests(
      `WAITAOF
       WAITAOF 1 0 0
       WAITAOF 0 0 0
       WAITAOF 2 0 0
       WAITAOF -1 0 0
       WAITAOF x 0 0
       WAITAOF 0 -1 0
       WAITAOF 0 x 0
       WAITAOF 0 0 -1
       WAITAOF 0 0 x
       WAITAOF 0 99999999999999999999 50
       WAITAOF 0 0 9223372036854775807
       MULTI
       WAITAOF 0 1 0
       EXEC`,
    ),
  ],
  [
    'GEOSEARCH with BYPOLYGON',
    ...splitRequests(
      `GEOADD g 13.361389 38.115556 Palermo 15.087269 37.502669 Catania 2.35 48.85 Paris 0 0 zero -70 -33 santiago 179 10 east
       GEOSEARCH g BYPOLYGON 4 12 36 12 40 16 40 16 36 ASC
       GEOSEARCH g BYPOLYGON 3 0 30 0 60 30 40 WITHDIST
       GEOSEARCH g BYPOLYGON 4 -80 -40 -80 50 20 50 20 -40 WITHDIST
       GEOSEARCH g BYPOLYGON 4 -180 -85 -180 85 180 85 180 -85
       GEOSEARCH g FROMMEMBER Palermo BYPOLYGON 4 12 36 12 40 16 40 16 36
       GEOSEARCH g FROMLONLAT 1 1 BYPOLYGON 4 12 36 12 40 16 40 16 36
       GEOSEARCH g FROMLONLAT 1 1
       GEOSEARCH g BYRADIUS 10 km ASC WITHDIST
       GEOSEARCH g ASC COUNT 1 WITHDIST WITHHASH
       GEOSEARCH g BYPOLYGON 4 12 36 12 40 16 40 16 36 WITHDIST COUNT 1 ANY
       GEOSEARCH g BYPOLYGON 4 12 36 12 40 16 40 16
       GEOSEARCH g BYPOLYGON 4 12 36 12 40 16 40 16 x
       GEOSEARCH g BYPOLYGON 0 12 36 12 40 16 40 16 36
       GEOSEARCH g BYPOLYGON -1 12 36 12 40 16 40 16 36
       GEOSEARCH g BYPOLYGON 3 12 36 12 40 16 40 16 36
       GEOSEARCH g BYPOLYGON 4 12 36 12 40 16 40 16 36 BYPOLYGON 3 0 30 0 60 30 40
       GEOSEARCH g BYBOX 1 1 km BYPOLYGON 3 0 30 0 60 30 40
       GEOSEARCH g BYPOLYGON 3 0 30 0 60 30 40 BYBOX 1 1 km
       GEOSEARCH g BYPOLYGON 3 0 30 0 60 30 40 FROMMEMBER Palermo
       GEOSEARCH g BYPOLYGON 3 13.361389 38.115556 13.361389 40 14 38.115556
       GEOSEARCHSTORE d g BYPOLYGON 4 12 36 12 40 16 40 16 36 STOREDIST
       ZRANGE d 0 -1 WITHSCORES
       GEORADIUS g 1 1 1 km BYPOLYGON 3 0 30 0 60 30 40`,
    ),
  ],
  [
    'BITCOUNT with a start but no end offset',
    ...splitRequests(
      `SET n 123
       BITCOUNT n 0
       BITCOUNT n 1
       BITCOUNT n 0 BIT
       BITCOUNT n 0 -1 BIT
       BITCOUNT none 0`,
    ),
  ],
  [
    'COMMANDLOG subcommands',
    ...splitRequests(
      `CONFIG SET slowlog-log-slower-than -1
       SLOWLOG RESET
       COMMANDLOG
       COMMANDLOG NOSUCH
       COMMANDLOG GET 1
       COMMANDLOG GET 10 slow
       COMMANDLOG GET x nosuch
       COMMANDLOG GET -2 slow
       COMMANDLOG GET 1 nosuch
       COMMANDLOG LEN
       COMMANDLOG LEN SLOW x
       COMMANDLOG LEN Large-Request
       COMMANDLOG LEN nosuch
       COMMANDLOG RESET
       COMMANDLOG RESET large-reply
       CONFIG GET commandlog-reply-larger-than
       CONFIG SET commandlog-reply-larger-than -2
       CONFIG SET slowlog-max-len 0
       CONFIG SET slowlog-max-len 128
       CONFIG SET slowlog-log-slower-than 10000`,
    ),
  ],
  [
    'BGSAVE CANCEL, SHUTDOWN FAILOVER and SHUTDOWN SAFE',
    ...splitRequests(
      `BGSAVE CANCEL
       BGSAVE CANCEL x
       BGSAVE SCHEDULE CANCEL
       SHUTDOWN FAILOVER
       SHUTDOWN FAILOVER NOW SAFE
       SHUTDOWN SAFE ABORT
       SHUTDOWN SAFE x`,
    ),
  ],
  [
    'newer cluster commands when cluster mode is disabled',
    ...splitRequests(
      `CLUSTERSCAN
       CLUSTERSCAN 0
       CLUSTER MIGRATESLOTS
       CLUSTER MIGRATESLOTS SLOTSRANGE 0 1
       CLUSTER GETSLOTMIGRATIONS
       CLUSTER CANCELSLOTMIGRATIONS
       CLUSTER SYNCSLOTS
       COMMAND GETKEYS CLUSTERSCAN 0`,
    ),
  ],
  [
    'CLIENT CAPA, CLIENT IMPORT-SOURCE and client filters',
    ...splitRequests(
      `CLIENT CAPA redirect
       CLIENT CAPA foo bar
       CLIENT CAPA
       CLIENT IMPORT-SOURCE ON
       CLIENT IMPORT-SOURCE OFF
       CLIENT IMPORT-SOURCE x
       CLIENT SETINFO FOO 1.2
       CLIENT LIST TYPE foo
       CLIENT LIST ID x
       CLIENT LIST USER nobody
       CLIENT LIST ADDR 1.1.1.1:1
       CLIENT LIST LADDR 1.1.1.1:1
       CLIENT LIST SKIPME yes
       CLIENT LIST SKIPME x
       CLIENT LIST MAXAGE x
       CLIENT LIST MAXAGE -1
       CLIENT LIST MAXAGE 0
       CLIENT LIST FOO x
       CLIENT LIST FOO
       CLIENT LIST NAME x
       CLIENT LIST NAME ''
       CLIENT LIST IDLE 1000
       CLIENT LIST IDLE x
       CLIENT LIST IDLE 0
       CLIENT LIST FLAGS MN
       CLIENT LIST FLAGS ?
       CLIENT LIST FLAGS Z
       CLIENT LIST LIB-NAME x
       CLIENT LIST LIB-VER x
       CLIENT LIST DB 99
       CLIENT LIST DB x
       CLIENT LIST CAPA x
       CLIENT LIST IP 1.1.1.1
       CLIENT LIST NOT-TYPE normal
       CLIENT LIST NOT-USER default
       CLIENT LIST NOT-DB 0
       CLIENT LIST NOT-IP 127.0.0.1
       CLIENT KILL MAXAGE 100000
       CLIENT KILL MAXAGE x
       CLIENT KILL MAXAGE 0
       CLIENT KILL MAXAGE -1
       CLIENT KILL ID 999999 888888
       CLIENT KILL ID x
       CLIENT KILL ID 0
       CLIENT KILL NAME x
       CLIENT KILL TYPE primary
       CLIENT KILL TYPE foo
       CLIENT KILL USER nobody
       CLIENT KILL FOO x
       CLIENT KILL SKIPME x
       CLIENT KILL NOT-USER default
       CLIENT KILL DB 99
       CLIENT KILL IP 1.1.1.1
       CLIENT KILL ID 99999 NOT-ID 88888`,
    ),
  ],
];

for (const pair of NEWER_SERVERS) differential(`newer commands, as ${pair.compat},`, SCENARIOS, pair);
