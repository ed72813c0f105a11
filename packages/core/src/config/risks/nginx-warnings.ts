import { type Directive, parseDirectives, unquoted } from '../nginx-directives.ts';
import type { ServiceSettings } from '../settings.ts';
import type { Risk } from './risk.ts';

type Lines = ServiceSettings['nginx'];

interface Warning extends Pick<Risk, 'what' | 'remedy'> {
  /** For the directive's words, without quotes. */
  readonly line: RegExp;
  readonly onlyIn?: keyof Lines;
  /** The line has an effect in such a block of the operator. */
  readonly unlessBlock?: RegExp;
}

export const intoLocation = 'put it into a location of your own';
const beforeName = 'has no effect, because TLS settles this before NGINX knows the domain';

/** They follow from templates/nginx.conf. The first one that matches applies. */
const warnings: readonly Warning[] = [
  {
    line: /^expires (?!off$)/,
    what: "has no effect on the notification, but changes how long caches keep all other answers, also Krill's",
    remedy: intoLocation,
  },
  {
    line: /^add_header (\S*cache-control|(surrogate|edge)-control|(x-accel-)?expires|etag|last-modified) (?!no-(store|cache))/i,
    what: 'also applies to the notification, so caches may keep it for more than a minute',
    remedy: intoLocation,
  },
  {
    line: /^(open_file_cache (?!off$)|if_modified_since before$)/,
    what: 'may leave relying parties with an old notification',
    remedy: intoLocation,
  },
  {
    line: /^add_header strict-transport-security /i,
    what: 'has no effect, because browsers read only the first such header, which has max-age=63072000',
    remedy: 'remove it, or let a load balancer or CDN replace the header',
  },
  {
    line: /^ssl_protocols (?!(?=.*TLSv1\.2)(?=.*TLSv1\.3))/,
    what: 'has no effect on TLS 1.2 and 1.3, which stay on',
    remedy: 'to allow only TLS 1.3, put "ssl_conf_command MinProtocol TLSv1.3;" into nginx.http',
  },
  {
    line: /^ssl_conf_command ((min|max)?protocol|ciphersuites|groups|curves) /i,
    onlyIn: 'server',
    what: beforeName,
    remedy: 'put it into nginx.http',
  },
  {
    line: /^ssl_ecdh_curve /,
    onlyIn: 'server',
    what: beforeName,
    remedy: 'put "ssl_conf_command Groups LIST;" into nginx.http',
  },
  {
    line: /^(ssl_session_timeout |ssl_(session_tickets|early_data) on$)/,
    onlyIn: 'server',
    what: beforeName,
    remedy: 'remove it',
  },
  {
    line: /^client_max_body_size /,
    unlessBlock: /^(location|server)$/,
    what: 'has no effect on requests to Krill',
    remedy: 'see docs/requests-to-krill.md for their limits',
  },
  {
    line: /^(root|try_files) /,
    unlessBlock: /^(location|server)$/,
    what: 'has no effect without a location of your own',
    remedy: 'add one, or remove the line',
  },
  {
    line: /^error_page /,
    onlyIn: 'http',
    unlessBlock: /^server$/,
    what: 'has no effect on HTTPS for your domains',
    remedy: 'put it into nginx.server',
  },
];

/** The warning for a line outside of any block that delays the notification, or has no effect. */
export function warningOf({ words }: Directive, key: keyof Lines, lines: Lines): Risk | null {
  const text = words.map(unquoted).join(' ');
  const hasBlock = (name: RegExp): boolean =>
    parseDirectives(`${lines.http ?? ''}\n${lines.server ?? ''}`).some((directive) =>
      name.test(directive.words[0] ?? ''),
    );
  const warning = warnings.find(
    ({ line, onlyIn = key, unlessBlock }) =>
      line.test(text) && onlyIn === key && !(unlessBlock && hasBlock(unlessBlock)),
  );
  return warning ? { what: warning.what, remedy: warning.remedy, isWarning: true } : null;
}
