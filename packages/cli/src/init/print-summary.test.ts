import { expect, test } from '@jest/globals';
import { type CaProgress, type ClusterSettings, usualSettings } from '@krillmanager/core';
import { summaryText } from './print-summary.ts';

const domains = { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' };
const child = '<child_request version="1" child_handle="main">\n';
const publisher = '<publisher_request version="1" publisher_handle="main">\n';

const summary = (mode: 'own' | 'third-party', lacks: CaProgress['lacks']) => {
  const settings = {
    ...usualSettings,
    domains,
    krill: { mode, ca: 'main' },
  } as unknown as ClusterSettings;
  const requests = mode === 'own' ? { child } : { child, publisher };
  const ca = { handle: 'main', lacks };
  return summaryText({ desired: { nodes: [], settings }, done: 3, ca, requests });
};

test('the summary lists the addresses, and the request for the parent with its file', () => {
  const text = summary('own', 'parent');
  expect(text).toContain('https://rrdp.lab/rrdp/notification.xml');
  expect(text).toContain(`  /var/lib/krillmanager/volume/krill/guard/child-request.xml\n${child}`);
  expect(text).toContain('  krillc parents add --ca main --parent registry --response FILE\n');
  expect(text).not.toContain('publisher');
});

test("with a third party's repository, its request comes first", () => {
  const text = summary('third-party', 'repository');
  expect(text).not.toMatch(/RRDP|rsync:/);
  const order = [publisher, 'krillc repo configure --ca main', child, 'krillc parents add'];
  const at = order.map((what) => text.indexOf(what));
  expect(at).toEqual(at.toSorted((a, b) => a - b));
  expect(at[0]).toBeGreaterThan(0);
  expect(summary('third-party', 'parent')).not.toContain(publisher);
});

test('nothing comes next once the CA has a ROA', () => {
  expect(summary('own', 'roas')).toContain('krillc roas update --ca main --add');
  expect(summary('own', null)).not.toMatch(/next|request/i);
});

test('the next step of a repository alone is its first publisher', () => {
  const krill = { mode: 'repository' } as const;
  const desired = {
    nodes: [],
    settings: { ...usualSettings, domains, krill, release: '', nodes: [] },
  };
  const withPublishers = (publishers: number) =>
    summaryText({ desired, done: 3, ca: null, publishers, requests: null });
  expect(withPublishers(0)).toMatch(/RRDP.*krillc pubserver publishers add.*#add-a-publisher/s);
  expect(withPublishers(0)).not.toMatch(/parent|ROA/);
  expect(withPublishers(1)).not.toContain('Next');
});
