import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { alertRules, dashboard, prometheusPrograms } from './prometheus.ts';

type Series = Readonly<Record<string, string>>;

const day = 86_400;
/** The same value for three hours, one a minute. */
const steady = (value: number): string => `${value}+0x210`;
const passing = '0+60x210';

const nodes = ['a', 'b'];
const onEach = (name: string, values: string, labels = ''): Series =>
  Object.fromEntries(
    nodes.map((node) => [`${name}{cluster="c",instance="${node}"${labels}}`, values]),
  );

const publisher = (name: string, objects: number, hoursAgo: number): Series => ({
  ...onEach('krill_repo_objects', steady(objects), `,publisher="${name}"`),
  ...onEach('krill_repo_last_update', steady(-3600 * hoursAgo), `,publisher="${name}"`),
});
const child = (name: string, hoursAgo: number): Series =>
  onEach('krill_ca_child_last_success', steady(-3600 * hoursAgo), `,ca="ca",child="${name}"`);
const problem = (ca: string, reason: string, values: string): Series => ({
  ...onEach('krillmanager_faults', steady(1), ',code="roas-invalid"'),
  ...onEach('krillmanager_audit_problems', values, `,ca="${ca}",reason="${reason}"`),
});

/** Two nodes without a fault. In promtool, time begins at 0. */
const healthy: Series = {
  ...onEach('up', steady(1), ',job="krillmanager"'),
  ...onEach('krillmanager_ready', steady(1)),
  ...onEach('krillmanager_stopped', steady(0)),
  ...onEach('krillmanager_problems', steady(0)),
  ...onEach('krillmanager_update_held', steady(0)),
  ...onEach('krillmanager_content_end_timestamp_seconds', steady(2 * day)),
  ...onEach('krillmanager_valid_until_timestamp_seconds', steady(2 * day)),
  ...onEach('krillmanager_certificate_end_timestamp_seconds', steady(60 * day)),
  ...onEach('krillmanager_published_timestamp_seconds', steady(0)),
  ...onEach('krillmanager_source_seen_timestamp_seconds', passing),
  ...onEach('krillmanager_last_backup_timestamp_seconds', steady(0)),
  ...onEach('krillmanager_last_copied_backup_timestamp_seconds', steady(0)),
  ...onEach('krillmanager_backup_interval_seconds', steady(day)),
  ...onEach('krillmanager_rsync_connections', steady(10)),
  ...onEach('krillmanager_rsync_connections_limit', steady(200)),
  ...onEach('krillmanager_disk_free_bytes', steady(50), ',path="/"'),
  ...onEach('krillmanager_disk_size_bytes', steady(100), ',path="/"'),
  ...onEach('krillmanager_service_memory_bytes', steady(50), ',service="nginx"'),
  ...onEach('krillmanager_service_memory_limit_bytes', steady(100), ',service="nginx"'),
  ...onEach('krillmanager_service_open_files', steady(50), ',service="nginx"'),
  ...onEach('krillmanager_service_open_files_limit', steady(100), ',service="nginx"'),
  ...onEach('krillmanager_requests_total', '0+600x210', ',file="delta",status="200"'),
  ...onEach('krillmanager_requests_total', '0+6x210', ',file="delta",status="502"'),
  ...onEach('krillmanager_audit_timestamp_seconds', passing),
  ...onEach('krillmanager_images_timestamp_seconds', steady(-90 * day)),
  ...onEach('krillmanager_invalid_routes', steady(0)),
  ...publisher('daily', 3, 20),
  ...publisher('empty', 0, 99),
  ...publisher('ta', 3, 99),
  ...child('slow', 36),
  'krillmanager_probe_ok{uri="u"}': steady(1),
  'krillmanager_probe_run_timestamp_seconds{uri="u"}': passing,
  'krillmanager_service_up{cluster="c",instance="a",service="krill"}': steady(1),
  'krillmanager_volume_copies{cluster="c",instance="a"}': steady(3),
  'krillmanager_volume_copies_online{cluster="c",instance="a"}': steady(3),
  'krillmanager_volume_heal_pending{cluster="c",instance="a"}': steady(0),
  'krillmanager_clock_ahead_seconds{cluster="c",instance="a",node="b"}': steady(0.1),
  'krillmanager_clock_ahead_seconds{cluster="c",instance="b",node="a"}': steady(-0.1),
};

const one = (name: string, value: string, labels = ''): Series => ({
  [`krillmanager_${name}{cluster="c",instance="a"${labels}}`]: value,
});

const expiring = (count: number) => one('publishers', steady(count), ',state="expiring"');
const ownManifest = (seconds: number) =>
  one('own_manifest_expiry_timestamp_seconds', steady(seconds), ',publisher="ours"');
/** Third parties that expire or have gone. */
const hosting: Series = {
  ...one('third_party_publishers', steady(3800)),
  ...one('publishers', steady(3600), ',state="current"'),
  ...expiring(20),
  ...one('valid_until_timestamp_seconds', steady(60)),
  ...one('manifest_warning_seconds', steady(4 * 3600)),
  ...publisher('gone', 3, 99),
};
const allExpired = one('content_end_timestamp_seconds', steady(0));
const endsInFourHours = one('content_end_timestamp_seconds', steady(4 * 3600));
const onlyPublisherExpiring = {
  ...expiring(1),
  ...one('publishers', steady(0), ',state="current"'),
};

/** Each fault, the only alert that it raises, and after how many minutes at the latest. */
const faults: readonly (readonly [alert: string, fault: Series, minutes: number])[] = [
  ['ContentEnds', one('content_end_timestamp_seconds', steady(5 * 3600)), 70],
  ['ManifestEnds', one('valid_until_timestamp_seconds', steady(5 * 3600)), 80],
  // Krill renews a day before the end.
  [
    'ContentEnds',
    {
      ...one('content_end_timestamp_seconds', steady(13 * 3600)),
      ...one('manifest_warning_seconds', steady(12 * 3600)),
    },
    70,
  ],
  ['RoasInvalid', one('faults', steady(1), ',code="roas-invalid"'), 6],
  ['RoasInvalid', problem('a', 'chain', steady(0)), 200],
  ['RoasInvalid', problem('a', 'leftover', steady(1)), 6],
  ['RoasLeftOver', problem('a', 'leftover', steady(1)), 61],
  [
    'RoasNotChecked',
    onEach('krillmanager_audit_unchecked_timestamp_seconds', steady(-5 * 3600)),
    67,
  ],
  ['RoasNotChecked', onEach('krillmanager_audit_timestamp_seconds', steady(-5 * 3600)), 67],
  ['RoutesInvalid', onEach('krillmanager_invalid_routes', steady(2)), 6],
  ['PublisherSilent', publisher('gone', 3, 25), 17],
  ['PublishersExpiring', { ...hosting, ...expiring(400) }, 17],
  ['ManifestEnds', { ...hosting, ...ownManifest(5 * 3600) }, 80],
  ['ContentEnds', { ...hosting, ...allExpired, ...ownManifest(0) }, 6],
  ['ContentEnds', { ...hosting, ...allExpired }, 6],
  ['ContentEnds', { ...hosting, ...onlyPublisherExpiring, ...endsInFourHours }, 7],
  ['PublisherSilent', { ...hosting, ...ownManifest(day), ...publisher('ours', 3, 25) }, 17],
  ['ChildSilent', child('gone', 48), 17],
  ['NotReady', one('ready', steady(0)), 3],
  ['RequestsFail', one('requests_total', '0+60x210', ',file="delta",status="502"'), 10],
  ['RsyncdFull', one('rsync_connections', steady(190)), 6],
  ['ProbeFails', { 'krillmanager_probe_ok{uri="u"}': steady(0) }, 11],
  ['ProbeMissing', { 'krillmanager_probe_run_timestamp_seconds{uri="u"}': steady(0) }, 45],
  ['UpdateHeld', one('update_held', steady(1)), 2],
  ['NothingNew', one('source_seen_timestamp_seconds', steady(0)), 8],
  ['NodeBehind', one('published_timestamp_seconds', steady(600)), 6],
  ['KrillAway', one('service_up', steady(0), ',service="krill"'), 6],
  ['NodeDown', { 'up{cluster="c",instance="a",job="krillmanager"}': steady(0) }, 3],
  ['Degraded', one('faults', steady(1), ',code="disk-stalls"'), 2],
  ['Degraded', one('faults', steady(1), ',code="link-fails"'), 2],
  ['CopyAway', one('volume_copies_online', steady(2)), 6],
  ['CopyAway', one('storage_state', steady(1), ',state="down"'), 6],
  ['CopyIncomplete', one('volume_heal_pending', steady(7)), 61],
  ['CertificateEnds', one('certificate_end_timestamp_seconds', steady(6 * day)), 61],
  ['BackupOld', one('last_backup_timestamp_seconds', steady(-3 * day)), 121],
  ['BackupOld', one('last_copied_backup_timestamp_seconds', steady(-3 * day)), 121],
  ['DiskFull', one('disk_free_bytes', steady(4), ',path="/"'), 11],
  ['ServiceNearLimit', one('service_open_files', steady(95), ',service="nginx"'), 16],
  ['ClockWrong', one('clock_ahead_seconds', steady(-20), ',node="b"'), 6],
  ['ImagesOld', one('images_timestamp_seconds', steady(-91 * day)), 6],
  ['ActionRepeats', one('actions_total', '0+0.1x200', ',action="service-restart"'), 61],
  ['Problem', one('problems', steady(2)), 16],
];

const drainedAway: Series = {
  'up{cluster="c",instance="10.0.0.3:9655",job="krillmanager"}': steady(0),
  'up{cluster="c",instance="[fd55::3]:9655",job="krillmanager"}': steady(0),
  ...one('drained_away', steady(1), ',node="10.0.0.3"'),
  ...one('drained_away', steady(1), ',node="fd55::3"'),
  ...one('volume_copies_online', steady(2)),
};

/** A certificate of six days, whose renewal is due after two hours. */
const shortLived: Series = {
  ...one('certificate_end_timestamp_seconds', steady(2 * day + 7200)),
  ...one('certificate_renewal_timestamp_seconds', steady(7200)),
};

const shortManifests: Series = {
  ...one('content_end_timestamp_seconds', steady(7200)),
  ...one('valid_until_timestamp_seconds', steady(7200)),
  ...one('manifest_warning_seconds', steady(1800)),
};

const expected = (expr: string, minutes: number, alert?: string) => ({
  expr,
  eval_time: `${minutes}m`,
  exp_samples: alert === undefined ? [] : [{ labels: `{alertname="${alert}"}`, value: 1 }],
});
/** `KrillManagerFault` repeats each specific alert after 15 minutes, so it has its own test. */
const firing = 'count by (alertname) (ALERTS{alertstate="firing",alertname!="KrillManagerFault"})';

const scenario = (name: string, series: Series, tests: readonly object[]) => ({
  name,
  interval: '1m',
  promql_expr_test: tests,
  input_series: Object.entries(series).map(([key, values]) => ({ series: key, values })),
});

/** promtool fails, and says why, if a scenario has another result. */
function expectRulesToPass(tests: readonly object[]): void {
  const file = join(temporaryDirectory(), 'tests.json');
  const evaluation = { rule_files: [alertRules], evaluation_interval: '1m', tests };
  writeFileSync(file, JSON.stringify(evaluation));
  // It evaluates one rule at a time, and would spend a third of its time on collecting garbage.
  const env = { ...process.env, GOGC: '800', GOMAXPROCS: '1' };
  const promtool = join(prometheusPrograms, 'promtool');
  execFileSync(promtool, ['test', 'rules', file], { env, stdio: 'pipe' });
}

test('each fault raises its own alert, and two healthy nodes raise none', () => {
  const tests = [
    scenario('healthy', healthy, [expected(firing, 5), expected(firing, 200)]),
    ...faults.map(([alert, fault, minutes]) =>
      scenario(alert, { ...healthy, ...fault }, [
        expected(firing, minutes, `KrillManager${alert}`),
      ]),
    ),
    scenario('third parties', { ...healthy, ...hosting, ...endsInFourHours }, [
      expected(firing, 200),
    ]),
    scenario('a drained server is off', { ...healthy, ...drainedAway }, [expected(firing, 200)]),
    // Krill renews an hour before the end.
    scenario('short-lived manifests', { ...healthy, ...shortManifests }, [
      expected(firing, 75),
      expected(firing, 100, 'KrillManagerContentEnds'),
    ]),
    scenario('a short-lived certificate', { ...healthy, ...shortLived }, [
      expected(firing, 119),
      expected(firing, 181, 'KrillManagerCertificateEnds'),
    ]),
    // After a failure, the time of renewal is that of the next attempt.
    scenario('a renewal fails', { ...healthy, ...shortLived, ...one('problems', steady(1)) }, [
      expected(firing.replace('}', ',severity="critical"}'), 61, 'KrillManagerCertificateEnds'),
    ]),
    scenario(
      'one burst of actions',
      { ...healthy, ...one('actions_total', '0+0x60 0+2x5 10+0x200', ',action="volume-mount"') },
      [70, 95, 110].map((minutes) => expected(firing, minutes)),
    ),
    scenario('no node', {}, [expected(firing, 11, 'KrillManagerNotMonitored')]),
  ];
  expectRulesToPass(tests);
});

test('a problem that lasts is named by its codes, also if they change', () => {
  const series = {
    ...healthy,
    ...one('problems', steady(2)),
    ...one('faults', steady(1), ',code="disk-full"'),
    ...one('faults', '1+0x9 stale', ',code="volume-silent"'),
    ...one('faults', '_x10 1+0x20', ',code="copy-down"'),
  };
  const alert = {
    exp_labels: { cluster: 'c', instance: 'a', severity: 'warning' },
    exp_annotations: {
      summary: 'a has had a problem for 15 minutes [copy-down] [disk-full]',
      todo: 'Run "krillmanager status" to see the cause, and "krillmanager explain CODE" for its runbook.',
      manual: 'docs/runbooks/other.md',
    },
  };
  const named = { eval_time: '16m', alertname: 'KrillManagerProblem', exp_alerts: [alert] };
  expectRulesToPass([{ ...scenario('codes', series, []), alert_rule_test: [named] }]);
});

test('a fault that lasts hides no later one', () => {
  const series = {
    ...healthy,
    ...one('faults', steady(1), ',code="node-shut-out"'),
    ...one('faults', '_x60 1+0x100', ',code="backup-fails"'),
    ...one('faults', '_x60 1+0x5 stale', ',code="volume-silent"'),
  };
  const expr = 'count by (code) (ALERTS{alertstate="firing",alertname="KrillManagerFault"})';
  const codesAt = (minutes: number, ...codes: readonly string[]) => ({
    ...expected(expr, minutes),
    exp_samples: codes.map((code) => ({ labels: `{code="${code}"}`, value: 1 })),
  });
  const tests = [
    codesAt(14),
    codesAt(70, 'node-shut-out'),
    codesAt(76, 'node-shut-out', 'backup-fails'),
  ];
  expectRulesToPass([scenario('two faults', series, tests)]);
});

test('an old leftover hides neither another reason, nor another CA, nor more leftovers', () => {
  const series = {
    ...healthy,
    ...problem('old', 'leftover', steady(1)),
    ...problem('old', 'chain', '_x100 5+0x100'),
    ...problem('shrunk', 'leftover', '1+0x99 9+0x100'),
  };
  const expr = 'count by (ca, reason) (ALERTS{alertstate="firing",severity="critical"})';
  const labels = ['{ca="old",reason="chain"}', '{ca="shrunk",reason="leftover"}'];
  const both = {
    ...expected(expr, 106),
    exp_samples: labels.map((each) => ({ labels: each, value: 1 })),
  };
  expectRulesToPass([scenario('leftover', series, [expected(expr, 99), both])]);
});

test('the alert of a hold says when it ends', () => {
  const series = {
    ...healthy,
    ...one('update_held', steady(1)),
    ...one('update_held_end_timestamp_seconds', steady(1800)),
  };
  const alert = {
    exp_labels: { cluster: 'c', severity: 'critical' },
    exp_annotations: {
      summary: 'Many ROAs would vanish, so publication is held until 1970-01-01 00:30:00 +0000 UTC',
      todo: 'Run "krillmanager accept --dry-run" to see what would vanish. If the removal is right, run "krillmanager accept". If not, correct it in Krill, or restore a backup from before it. Runbook: "krillmanager explain UpdateHeld".',
      manual: 'docs/runbooks/update-held.md',
    },
  };
  const named = { eval_time: '2m', alertname: 'KrillManagerUpdateHeld', exp_alerts: [alert] };
  expectRulesToPass([{ ...scenario('hold', series, []), alert_rule_test: [named] }]);
});

test('each alert has a test and a row in the manual, and says what to do', () => {
  const rules = readFileSync(alertRules, 'utf8').split('- alert: KrillManager').slice(1);
  const names = rules.map((rule) => rule.slice(0, rule.indexOf('\n')));
  const tested = new Set([...faults.map(([name]) => name), 'Fault', 'NotMonitored']);
  expect(names.toSorted()).toEqual([...tested].toSorted());
  const manual = readFileSync(join(dirname(alertRules), '../alerts.md'), 'utf8');
  expect([...manual.matchAll(/^\| `(\w+)` \|/gm)].map(([, name]) => name)).toEqual(names);
  for (const rule of rules) {
    expect(rule).toMatch(/ summary: .*\n +todo: .*\n +manual: /);
  }
});

test('the dashboard shows whole serials, and leaves no colour to Grafana', () => {
  const { panels } = JSON.parse(readFileSync(dashboard, 'utf8'));
  for (const { type, title, fieldConfig } of panels) {
    // Without thresholds, a value is red from 80 on.
    if (type === 'stat') expect(fieldConfig.defaults).toHaveProperty('thresholds');
    if (title.startsWith('Serial')) expect(fieldConfig.defaults.unit).toBe('none');
  }
});
