/** Reads and restores the documents of a MongoDB database. */
import type { MongoDatabase } from '../../intercept/database/query.ts';
import {
  checkRowLimit,
  type DatabaseStore,
  findChangedTables,
  MAX_ROWS_PER_TABLE,
  type Tables,
} from './store.ts';

/** Keeps the BSON type of every value, so that a restored document is identical. */
const EXACT_FIND_OPTIONS = { promoteValues: false, bsonRegExp: true, limit: MAX_ROWS_PER_TABLE + 1 };

export function createMongoStore(database: MongoDatabase): DatabaseStore {
  const readTables = async (): Promise<Tables> => {
    const collections = await database.listCollections({ type: 'collection' }, { nameOnly: true }).toArray();
    const tables = new Map();
    for (const { name } of collections.filter((each) => !each.name.startsWith('system.')))
      tables.set(name, {
        rows: await database.collection(name).find({}, EXACT_FIND_OPTIONS).toArray(),
        idColumns: new Map(),
      });
    return tables;
  };
  const saveTables = async () => {
    const saved = await readTables();
    checkRowLimit(saved);
    return async () => {
      // A collection that has been dropped must be filled again too.
      const dropped = [...saved.keys()].map((name) => [name, { rows: [], idColumns: new Map() }] as const);
      for (const name of findChangedTables(saved, new Map([...dropped, ...(await readTables())]))) {
        const { rows = [] } = saved.get(name) ?? {};
        await database.collection(name).deleteMany({});
        if (rows.length > 0)
          await database.collection(name).insertMany(rows, { bypassDocumentValidation: true });
      }
    };
  };
  return { readTables, saveTables, close: () => {} };
}
