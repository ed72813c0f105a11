import { expect, test } from '@jest/globals';
import type { Cluster } from '../harness/cluster.ts';

/** The suite `roas` has the other cases. This one needs NGINX, the volume, and the hold of each node. */
export function describeRoasFromFile({ lab, vrpsOn }: Cluster): void {
  const apply = (...words: readonly string[]) =>
    lab.tryExec('h2', ['krillmanager', 'roas', 'apply', '--yes', ...words]);

  test('a file removes many ROAs, and the export from before brings them back', async () => {
    // Three CAs keep one of their ten ROAs.
    const before = await lab.sh(
      'h2',
      `krillmanager roas export | tee /tmp/roas.csv
       awk -F, '!seen[$1]++ && n++ < 4' /tmp/roas.csv >/tmp/few.csv`,
    );
    try {
      expect(await apply('/tmp/few.csv')).toMatchObject({ code: 3 });
      expect(await apply('/tmp/few.csv', '--allow-removal')).toMatchObject({ code: 0 });
      expect(await vrpsOn('h3')).toHaveLength(73);
    } finally {
      expect(await apply('/tmp/roas.csv')).toMatchObject({ code: 0 });
    }
    expect(await lab.sh('h1', 'krillmanager roas export')).toBe(before);
  });
}
