/** A module mock only replaces one package, so the test file that uses it is guarded for as long as it runs. */
import { currentRealm, haveTestsEnded } from '../../intercept/base/test-realm.ts';
import { servers } from '../global-servers.ts';
import { guardTestFile } from '../guard/guard.ts';
import { findGuardFile } from '../tidelock-file.ts';

export function guardMockingFile(): void {
  const realm = currentRealm();
  // Without `isolate`, a Vitest worker goes on to run other files, which may use real servers.
  const findVitestFile = (): unknown => Reflect.get(realm.global, '__vitest_worker__')?.filepath;
  const file = findVitestFile();
  guardTestFile(
    {
      environment: process.env,
      findFile: findGuardFile,
      listOwnServers: () => servers.listListeningAddresses(),
    },
    () => !haveTestsEnded(realm) && findVitestFile() === file,
  );
}
