import { type Directive, parseDirectives, unquoted } from '../nginx-directives.ts';
import type { ServiceSettings } from '../settings.ts';
import { intoLocation, warningOf } from './nginx-warnings.ts';
import type { Risk } from './risk.ts';

type Settings = Pick<ServiceSettings, 'nginx' | 'uris' | 'krill' | 'publication'>;

/**
 * Finds the operator's own NGINX lines that may keep relying parties or other CAs out, although the agent's health
 * checks still pass. Also finds lines that delay the RRDP notification, or have no effect.
 */
export function nginxRisks(settings: Settings): readonly Risk[] {
  return (['http', 'server'] as const).flatMap((key) =>
    parseDirectives(settings.nginx[key] ?? '').flatMap((directive) => {
      const risk = riskOf(directive, settings) ?? warningOf(directive, key, settings.nginx);
      const line = directive.words.join(' ');
      return risk === null ? [] : [{ ...risk, what: `nginx.${key}: "${line}" ${risk.what}` }];
    }),
  );
}

const accessRules = [
  'deny',
  'auth_basic',
  'auth_request',
  'ssl_verify_client',
  'limit_req',
  'limit_conn',
];

/** Whether NGINX runs the directive before it chooses a location, and so for every request. */
const answersFirst = ({ words: [name], block }: Directive): boolean =>
  name === 'return' || name === 'rewrite' || (name === 'if' && block.some(answersFirst));

function riskOf(directive: Directive, settings: Settings): Risk | null {
  const [name = '', value] = directive.words;
  if (name === 'location') return riskOfLocation(directive, settings);
  if (name === 'return') return { what: 'answers every request', remedy: intoLocation };
  const what = 'also applies to relying parties and other CAs';
  if (answersFirst(directive)) return { what, remedy: intoLocation, isWarning: true };
  if (!accessRules.includes(name) || value === 'off') return null;
  return { what, remedy: "to protect only Krill's interface, use access.krill", isWarning: true };
}

const narrow = 'let it match only your own paths';
/** Typical RRDP paths of Krill (session/serial/random), against which a `location` pattern is tested. */
const sampleDir = '346b0160-76c7-4a45-ab60-d52b4d0b8547/2/7feb45cc22557636';
const sampleFiles = ['notification.xml', `${sampleDir}/snapshot.xml`, `${sampleDir}/delta.xml`];
const missesFiles: Risk = {
  what: 'has no effect on the RRDP files',
  remedy: 'an add_header outside of any location reaches them',
  isWarning: true,
};

function riskOfLocation({ words, block }: Directive, settings: Settings): Risk | null {
  const given = words.slice(1).map(unquoted);
  // `kind` is the modifier of the location: "=" exact, "^~" prefix before patterns, "~" or "~*" pattern, "" prefix.
  const [, kind = '', pattern = ''] = /^(=|\^~|~\*?|)(.*)$/s.exec(given.join('')) ?? [];
  const has = (name: string): boolean => block.some((each) => each.words[0] === name);
  const { rrdpPath } = settings.uris;
  const hasFiles = settings.krill.mode !== 'third-party';
  if (!kind.startsWith('~')) {
    // Our pattern for the RRDP files wins over a plain prefix, but not over patterns nested in that prefix.
    const beatsOurs = kind === '=' ? pattern.endsWith('.xml') : kind === '^~' || has('location');
    if (!hasFiles || !isPrefixOfFiles(pattern, settings)) return null;
    if (beatsOurs) return { what: 'hides snapshots and deltas', remedy: narrow };
    const isForFiles = kind === '' && pattern.startsWith(rrdpPath) && block.length > 0;
    return isForFiles ? missesFiles : null;
  }
  const matches = (path: string): boolean => isMatch(pattern, kind === '~*', path);
  const matchesKrill = ['/rfc8181/ca/', '/rfc6492/ca'].some(matches) && !settings.publication;
  if (matchesKrill && !has('proxy_pass'))
    return { what: 'keeps publishers or child CAs from Krill', remedy: narrow };
  return hasFiles && sampleFiles.some((file) => matches(rrdpPath + file)) ? missesFiles : null;
}

function isPrefixOfFiles(prefix: string, { uris: { rrdpPath }, publication }: Settings): boolean {
  // NGINX takes the longest prefix, and a cluster has `location /rrdp/`.
  if (rrdpPath.startsWith(prefix)) return rrdpPath !== '/rrdp/' || publication !== undefined;
  if (!prefix.startsWith(rrdpPath)) return false;
  // A mirror (`publication` is set) has files of any name. Krill's paths begin with the session's UUID.
  if (publication !== undefined && rrdpPath !== '/') return true;
  return /^([0-9a-f]{1,8}$|[0-9a-f]{8}-)/.test(prefix.slice(rrdpPath.length));
}

/** A pattern that only PCRE can read counts as no match, so that it is not refused wrongly. */
function isMatch(pattern: string, ignoresCase: boolean, path: string): boolean {
  try {
    return new RegExp(pattern, ignoresCase ? 'i' : '').test(path);
  } catch {
    return false;
  }
}
