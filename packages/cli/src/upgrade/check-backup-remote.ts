import { cleartextOf, describeCleartext } from '@krillmanager/backup/retention/cleartext-remote';
import { hostFiles, localStore } from '@krillmanager/host';

/** Empty unless this release refuses the node's remote. */
export async function warnOfCleartextRemote(): Promise<string> {
  const remote = (await localStore(hostFiles()).load()).settings?.backup.remote;
  if (remote === undefined) return '';
  const cleartext = await cleartextOf(remote);
  return cleartext === null ? '' : `\n! ${describeCleartext(remote, cleartext)}\n`;
}
