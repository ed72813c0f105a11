import { describe, expect, test } from '@jest/globals';
import type { ClusterSettings } from '@krillmanager/core';
import type { NodeView } from '@krillmanager/tasks';
import { problemIn } from '@krillmanager/tasks/testing/problem-in';
import { settledView } from '@krillmanager/tasks/testing/settled-view';
import { tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import type { judgeServer } from '../certificates/judge-pair.ts';
import { checkServedCertificate } from './served-certificate.ts';

/** A node that serves. */
const own = { mode: 'own', certificate: '/c.pem', key: '/k.pem' } as const;

const serving = (tls: ClusterSettings['tls'] = own, loaded = 'f1'): NodeView => {
  const { localState } = settledView;
  const domains = { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rrdp.lab' };
  const settings = { ...localState.settings, tls, domains } as ClusterSettings;
  return { ...settledView, localState: { ...localState, settings, loaded } };
};

type Verdict = Awaited<ReturnType<typeof judgeServer>>;

function watching(verdicts: Verdict[]) {
  let now = 1_000_000_000;
  const asked: Parameters<typeof judgeServer>[0][] = [];
  const local = { read: async () => 'the authority' };
  const judge: typeof judgeServer = async (server) => {
    asked.push(server);
    const verdict = verdicts.shift();
    if (verdict === undefined) throw new Error('connect ECONNREFUSED');
    return verdict;
  };
  const watch = tryTasks(checkServedCertificate, {
    local,
    clock: { now: () => now },
    tls: { judgeServer: judge },
  });
  const pass = (seconds: number) => {
    now += seconds * 1000;
  };
  return { watch, asked, pass };
}

describe('the verdict of clients about the certificate of NGINX', () => {
  test('is a problem of the node until they can verify it', async () => {
    const fault = 'comes without its chain';
    const { watch, pass } = watching([{ fault }, { fault }, {}]);
    await watch.poll(serving());
    expect(problemIn(watch)).toBeNull();
    pass(11);
    await watch.poll(serving());
    expect(problemIn(watch)).toMatch(
      /^NGINX: its certificate comes without its chain; .*\[certificate-untrusted\]$/,
    );
    pass(11);
    await watch.poll(serving());
    expect(problemIn(watch)).toBeNull();
  });

  test('is asked again when NGINX has loaded other files', async () => {
    const { watch, asked } = watching([{}, { warning: 'ends at "X"' }]);
    await watch.poll(serving());
    await watch.poll(serving());
    expect(asked).toHaveLength(1);
    await watch.poll(serving(own, 'other'));
    expect(watch.notes.join()).toBe('the certificate ends at "X"');
  });

  test("is verified with the cluster's own authority, or with those that clients know", async () => {
    const { watch, asked } = watching([{}, {}]);
    await watch.poll(serving({ mode: 'private' }));
    await watch.poll(serving(own, 'other'));
    expect(asked.map(({ tlsCa }) => tlsCa)).toEqual(['the authority', null]);
  });

  test('is not reported if NGINX does not answer, which has its own message', async () => {
    const { watch } = watching([]);
    await watch.poll(serving());
    expect(problemIn(watch)).toBeNull();
  });
});
