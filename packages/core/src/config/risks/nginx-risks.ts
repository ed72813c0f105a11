import { type Directive, parseDirectives, unquoted } from '../nginx-directives.ts';
import type { ServiceSettings } from '../settings.ts';
import { intoLocation, warningOf } from './nginx-warnings.ts';
import type { Risk } from './risk.ts';

type Settings = Pick<ServiceSettings, 'nginx' | 'uris' | 'krill' | 'publication'>;

/**
 * The operator's lines that may keep relying parties or other CAs out, while the agent gets its answers.
 * Also those that delay the notification, or have no effect.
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
const serial = '346b0160-76c7-4a45-ab60-d52b4d0b8547/2/7feb45cc22557636';
const files = ['notification.xml', `${serial}/snapshot.xml`, `${serial}/delta.xml`];
const missesFiles: Risk = {
  what: 'has no effect on the RRDP files',
  remedy: 'an add_header outside of any location reaches them',
  isWarning: true,
};

function riskOfLocation({ words, block }: Directive, settings: Settings): Risk | null {
  const given = words.slice(1).map(unquoted);
  const [, kind = '', pattern = ''] = /^(=|\^~|~\*?|)(.*)$/s.exec(given.join('')) ?? [];
  const has = (name: string): boolean => block.some((each) => each.words[0] === name);
  const { rrdpPath } = settings.uris;
  const hasFiles = settings.krill.mode !== 'third-party';
  if (!kind.startsWith('~')) {
    // Our pattern wins over a plain prefix, but not over the patterns within one.
    const wins = kind === '=' ? pattern.endsWith('.xml') : kind === '^~' || has('location');
    if (!hasFiles || !isPrefixOfFiles(pattern, settings)) return null;
    if (wins) return { what: 'hides snapshots and deltas', remedy: narrow };
    const isForFiles = kind === '' && pattern.startsWith(rrdpPath) && block.length > 0;
    return isForFiles ? missesFiles : null;
  }
  const matches = (path: string): boolean => isMatch(pattern, kind === '~*', path);
  const protocol = ['/rfc8181/ca/', '/rfc6492/ca'].some(matches) && !settings.publication;
  if (protocol && !has('proxy_pass'))
    return { what: 'keeps publishers or child CAs from Krill', remedy: narrow };
  return hasFiles && files.some((file) => matches(rrdpPath + file)) ? missesFiles : null;
}

function isPrefixOfFiles(prefix: string, { uris: { rrdpPath }, publication }: Settings): boolean {
  // NGINX takes the longest prefix, and a cluster has `location /rrdp/`.
  if (rrdpPath.startsWith(prefix)) return rrdpPath !== '/rrdp/' || publication !== undefined;
  if (!prefix.startsWith(rrdpPath)) return false;
  // A mirror's files may have any name. Those of Krill begin with the session.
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
