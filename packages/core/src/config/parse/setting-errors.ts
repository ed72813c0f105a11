import type { z } from 'zod';
import { isIp, parseIp } from '../../base/ip.ts';
import { clusterUseOf, krillPort } from '../port-numbers.ts';
import type { Configuration } from '../schema.ts';
import { krillKeyFaults } from './krill-keys.ts';
import { nearest } from './nearest.ts';
import type { SettingError } from './schema-tree.ts';
import { allKeys, expected, type KeyPath, keysBelow, keysWith, nodesAt } from './schema-tree.ts';

/** Turns zod's issues with a configuration into messages for the operator, and checks the rules between keys. */

type Issue = z.core.$ZodIssue;

/** The faults of a value, each once. Each names the expected value. */
export function faultsOf(issues: readonly Issue[], values: unknown): readonly SettingError[] {
  const found = issues.flatMap(unwrapUnion).flatMap((issue) => faults(issue, values));
  const known = new Set<string>();
  return found.filter(({ path, what }) => {
    const key = `${path.join('.')} ${what}`;
    return !known.has(key) && known.add(key);
  });
}

/** If no alternative of a union fits, the one with the right shape gives the faults. */
function unwrapUnion(issue: Issue): readonly Issue[] {
  if (issue.code !== 'invalid_union') return [issue];
  const below = issue.errors.map((each) =>
    each.map((error) => ({ ...error, path: [...issue.path, ...error.path] })),
  );
  // An issue inside the value, rather than with its type, shows that this alternative was meant.
  const hasRightShape = ({ code, path }: Issue): boolean =>
    path.length > issue.path.length || code === 'unrecognized_keys';
  const intended = below.find((each) => each.every(hasRightShape));
  return intended === undefined ? [issue] : intended.flatMap(unwrapUnion);
}

function faults(issue: Issue, values: unknown): readonly SettingError[] {
  const { path } = issue;
  if (issue.code === 'unrecognized_keys') {
    return issue.keys.map((key) => ({
      path: [...path, key],
      atKey: true,
      what: unknownKey([...path, key], values),
    }));
  }
  const value = valueAt(values, path);
  // The schema lists no keys below `krill.environment`.
  const expectedText = expected(nodesAt(path)) || 'a text';
  const what =
    value === undefined && path.length > 0
      ? `is missing: expected ${expectedText}`
      : `expected ${expectedText}, found ${found(issue, value)}`;
  return [{ path, atKey: false, what }, ...besideMode(issue, values)];
}

/** Without a valid mode, zod checks no other key of the map, so unknown keys are found here. */
function besideMode(issue: Issue, values: unknown): readonly SettingError[] {
  if (issue.code !== 'invalid_union' || issue.path.at(-1) !== 'mode') return [];
  const map = issue.path.slice(0, -1);
  const known = keysBelow(map);
  const unknownKeys = Object.keys(Object(valueAt(values, map))).filter(
    (key) => !known.includes(key),
  );
  return unknownKeys.map((key) => {
    const path = [...map, key];
    return { path, atKey: true, what: unknownKey(path, values) };
  });
}

function unknownKey(path: KeyPath, values: unknown): string {
  const key = String(path.at(-1));
  const map = path.slice(0, -1);
  const siblings = keysBelow(map);
  const mode = valueAt(values, [...map, 'mode']);
  if (siblings.includes(key)) {
    return `is not known with ${[...map, 'mode'].join('.')}: ${JSON.stringify(mode)}`;
  }
  const keysOfMode = keysWith(mode, nodesAt(map));
  const similarSibling = nearest(key, keysOfMode.length > 0 ? keysOfMode : siblings);
  const all = allKeys();
  const elsewhere = all.find((known) => known.split('.').at(-1) === key) ?? nearest(key, all);
  const intended = similarSibling === null ? elsewhere : [...map, similarSibling].join('.');
  return intended === null
    ? `is not known here; known are ${siblings.join(', ')}`
    : `is not known here; did you mean ${intended}?`;
}

function valueAt(values: unknown, path: KeyPath): unknown {
  return path.reduce<unknown>(
    (value, key) =>
      typeof value === 'object' && value !== null ? Reflect.get(value, key) : undefined,
    values,
  );
}

/** Values that no message may quote. An operator may write a secret, such as a PEM key, in place of a file name. */
const isSecret = (path: KeyPath, value: unknown): boolean =>
  ['adminTokenFile', 'eabKeyFile', 'secretsFile'].includes(String(path.at(-1))) ||
  // The value may be a whole krill.conf, with passwords.
  (path[0] === 'krill' && path[1] === 'settings') ||
  (path[0] === 'proxy' && String(value).includes('@')) ||
  (path[0] === 'tls' && String(value).length > maxShownLength);

function found(issue: Issue, value: unknown): string {
  const { code, path } = issue;
  if (isSecret(path, value)) return 'something else';
  if (code === 'too_big' && Array.isArray(value))
    return `${value.length}, and the limit is ${issue.maximum}`;
  if (code === 'too_small' && Array.isArray(value)) return String(value.length);
  const [nonAscii] = /[^ -~]/u.exec(typeof value === 'string' ? value : '') ?? [];
  return nonAscii === undefined
    ? valueText(value)
    : `${valueText(value)} with ${characterName(nonAscii)}`;
}

/** The character may look like one on the keyboard, such as the dash of a text processor. */
const characterName = (character: string): string =>
  `the character U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;

const maxShownLength = 60;

function valueText(value: unknown): string {
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object' && value !== null) return 'a map of keys';
  if (value === null || value === undefined) return 'nothing';
  // JSON cannot express NaN or an infinite number.
  const text = typeof value === 'number' ? String(value) : JSON.stringify(value);
  return text.length > maxShownLength ? `${text.slice(0, maxShownLength)}…` : text;
}

/**
 * Rules between keys, and between the listed nodes.
 * @param parts the valid parts of a configuration: a rule is skipped if one of its keys is missing
 */
export function crossFaults(
  parts: Partial<Configuration>,
  listed: unknown,
): readonly SettingError[] {
  const { storage, nodes, managers, publication, tls, limits } = parts;
  const arbiter = storage?.arbiter;
  const isArbiterUnlisted = arbiter !== undefined && nodes?.includes(arbiter) === false;
  const isTooMany = managers !== undefined && nodes !== undefined && managers > nodes.length;
  // Without a cluster there is no TLS CA that could sign a certificate.
  const isUnsigned = publication?.mode === 'caching' && tls !== undefined && tls.mode !== 'own';
  const isRenamed = parts.uris?.notification && publication && publication.mode !== 'mirror';
  const isHalfEab =
    tls?.mode === 'acme' && (tls.eabKeyId === undefined) !== (tls.eabKeyFile === undefined);
  const isTreeTooLarge = limits !== undefined && limits.krillRsyncTreeMiB > limits.krillMiB - 256;
  const tooBig = `must be at least 256 MiB less than limits.krillMiB, ${limits?.krillMiB}`;
  const rules = [
    [isArbiterUnlisted, 'storage.arbiter', `${arbiter} is not one of the nodes`],
    [arbiter && storage?.replicas !== 3, 'storage.arbiter', 'needs storage.replicas: 3'],
    [isTooMany, 'managers', `${managers} is more than the ${nodes?.length} nodes`],
    [isUnsigned, 'tls.mode', needsOwnTls],
    [isRenamed, 'uris.notification', "is for a mirror only: Krill's is notification.xml"],
    [isHalfEab, 'tls', 'eabKeyId and eabKeyFile belong together'],
    [isTreeTooLarge, 'limits.krillRsyncTreeMiB', tooBig],
  ] as const;
  const broken = rules.filter(([isBroken]) => isBroken);
  return [
    ...broken.map(([, key, what]) => faultOf(key, what)),
    ...portFaults(parts.ports ?? {}),
    ...uriFaults(parts),
    ...ownSettingFaults(parts),
    ...nodeFaults(listed),
  ];
}

const needsOwnTls = 'expected "own": a caching server shows a certificate that you give it';

function portFaults(ports: Readonly<Record<string, number>>): readonly SettingError[] {
  // Of two keys with one port, the map keeps the last. So the earlier key gets the fault.
  const taken = new Map(Object.entries(ports).map(([key, port]) => [port, `ports.${key}`]));
  return Object.entries(ports).flatMap(([key, port]): readonly SettingError[] => {
    const user = taken.get(port) === `ports.${key}` ? clusterUseOf(port) : taken.get(port);
    if (user === undefined) return [];
    return [{ path: ['ports', key], atKey: false, what: `${port} is for ${user} already` }];
  });
}

function uriFaults({ uris, ports, krill }: Partial<Configuration>): readonly SettingError[] {
  const { rrdpPort: port, rsyncModule } = uris ?? {};
  const [other] = Object.entries(ports ?? {}).find(([, each]) => each === port) ?? [];
  // Krill moves to another port if RRDP takes Krill's usual one.
  const isFree = port === undefined || port === krillPort || other === 'https';
  const user = isFree ? undefined : ((other && `ports.${other}`) ?? clusterUseOf(port));
  const isAnchorModule = krill?.mode === 'testbed' && rsyncModule?.split('/')[0] === 'ta';
  return [
    ...(user === undefined ? [] : [faultOf('uris.rrdpPort', `${port} is for ${user} already`)]),
    ...(isAnchorModule
      ? [faultOf('uris.rsyncModule', "ta is the module of the test bed's anchor")]
      : []),
  ];
}

const faultOf = (key: string, what: string): SettingError => ({
  path: key.split('.'),
  atKey: false,
  what,
});

function ownSettingFaults({
  krill,
  nginx,
  publication,
}: Partial<Configuration>): readonly SettingError[] {
  const unused = publication?.mode === 'caching' ? Object.keys(nginx ?? {}) : [];
  const names = Object.keys(krill?.environment ?? {}).filter((name) => !isVariable(name));
  return [
    ...unused.map((key) => faultOf(`nginx.${key}`, 'is for a cluster: edit the printed file')),
    ...names.map((name) => ({ path: ['krill', 'environment', name], atKey: true, what: noName })),
    ...krillKeyFaults(krill?.settings ?? {}).map((fault) => ({
      ...fault,
      path: ['krill', 'settings', ...fault.path],
    })),
  ];
}

const isVariable = (name: string): boolean => /^(?!KRILL_\w*TOKEN$)[A-Za-z_]\w*$/.test(name);
const noName = "expected a name of letters, digits and _, and not that of Krill's token";

/** Finds nodes that are listed twice, also in different spellings. Invalid addresses are left to the schema. */
function nodeFaults(listed: unknown): readonly SettingError[] {
  const texts = (Array.isArray(listed) ? listed : []).map(String);
  const ips = texts.map((text) => (isIp(text) ? parseIp(text) : null));
  return ips.flatMap((ip, index) =>
    ip === null || ips.indexOf(ip) === index
      ? []
      : [{ path: ['nodes', index], atKey: false, what: `${ip} appears twice` }],
  );
}
