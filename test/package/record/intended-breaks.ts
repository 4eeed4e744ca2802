/**
 * The differences from the last release's record that are intended. Each needs a row in the changelog's table of upgrade
 * steps, unless it was internal. Copy a line from the failure of record.test.ts, and empty the list after a release.
 */
export const INTENDED_BREAKS: readonly string[] = [
  // The former names of errors and types.
  'tidelock value FolderInUse is gone',
  'tidelock type FolderInUse is gone',
  'tidelock value DirectoryInUse new().folder is gone',
  'tidelock value LogFileError is gone',
  'tidelock type LogFileError is gone',
  'tidelock type Word is gone',
  'tidelock/scripts type Word is gone',

  // `tolerate.amnesia` is `tolerate.dataLoss`.
  'tidelock/redlock value quorumOf (2).amnesia is gone',
  'tidelock/node-redlock value Lock new().settings.tolerate.amnesia is gone',

  // `order` is `schedule`.
  'tidelock/race value RaceFound new().order is gone',
  'tidelock/race value RaceFound new(2).order is gone',
  'tidelock/race value RaceFound new(2).schedule no longer accepts undefined',
  'tidelock/race value explore (1).order is gone',
  'tidelock/race type ExploreOptions .order is gone',

  // A fault without an effect.
  'tidelock/race value explore (1).faults[] no longer accepts "split pipeline"',

  // The lab's former names.
  'tidelock/lab value BrokenPromise is gone',
  'tidelock/lab type BrokenPromise is gone',
  'tidelock/lab value judge is gone',
  'tidelock/lab value planOf (1).promises is gone',
  'tidelock/lab value explore (1).folder is gone',
  'tidelock/lab value lockSafetySuite (2).folder is gone',
  'tidelock/lab value repeat (3).folder is gone',
  'tidelock/lab value run (1).sockets.folder is gone',
  'tidelock/lab value search (1).folder is gone',
  'tidelock/lab type ClientDoor is gone',
  'tidelock/lab type PortDoor is gone',
  'tidelock/lab type JudgedRun is gone',
  'tidelock/lab type JudgedViolation is gone',
  'tidelock/lab type PromiseName is gone',
  'tidelock/lab type PromiseResult is gone',
  'tidelock/lab type PromiseTally is gone',

  // `SqlFence` is replaced by the fences for transactions.
  'tidelock/redlock value SqlFence is gone',
  'tidelock/redlock value StaleToken new(1).reason no longer accepts "missing-row"',
  'tidelock/redlock type RunSql is gone',
  'tidelock/redlock type SqlFence is gone',
  'tidelock/redlock type SqlFenceOptions is gone',
  'tidelock/redlock type SqlPredicate is gone',
  'tidelock/redlock type SqlRow is gone',
  'tidelock/redlock type SqlValue is gone',

  // A bundle exports each script under one name.
  "a bundle's dropLOCK is gone",

  // The drop-in's `db` has one more value, and the lab's mutants have one more script to replace.
  'tidelock/node-redlock value Lock new().settings.db can now be "client"',
  'tidelock/node-redlock value Redlock new().settings.db can now be "client"',
  'tidelock/lab value tidelockAdapter (1).without.scripts.touch-backup is now required',

  // The advisory level of lint rules.
  'tidelock/lint value RULES .lost-error.isAdvisory is gone',

  // Internal members.
  'tidelock value ClusterNode new().local is gone',
  'tidelock value SentinelNode new().monitor is gone',
  'tidelock/ioredis value servers .addEntrance is gone',
  'tidelock/jest value engine .core is gone',
  'tidelock/redlock value RedisFence new(1).core is gone',
  'tidelock/scripts value fuzzScript (1)(1).core is gone',
];
