import { expect, test } from '@jest/globals';
import { nginxRisks } from './nginx-risks.ts';

const verdicts = (nginx: object, rrdpPath = '/rrdp/') =>
  nginxRisks({ nginx, uris: { rrdpPath, rsyncModule: 'repo' }, krill: { mode: 'own', ca: 'ca' } })
    .map(({ isWarning }) => (isWarning ? 'warned' : 'refused'))
    .join() || 'taken';

test.each([
  ['location ^~ /rrdp/3 { }', '/rrdp/', 'refused'],
  ['location ^~ "/repo" { }', '/repo/rrdp/', 'refused'],
  ['location /repo/ { location ~ xml { } }', '/repo/', 'refused'],
  ['location ^~ /a { }', '/', 'refused'],
  ['location ~*^/RFC { }', '/rrdp/', 'refused'],
  ['return 404;', '/rrdp/', 'refused'],
  ['location ~* \\.xml$ { add_header A *; }', '/rrdp/', 'warned'],
  ['allow 127.0.0.1;\r\ndeny all;\r\n', '/rrdp/', 'warned'],
  ['if ($is_crawler) { return 403; }', '/rrdp/', 'warned'],
  ['rewrite snapshot /none;', '/rrdp/', 'warned'],
  ['add_header Cache-Control "max-age=86400";', '/rrdp/', 'warned'],
  ['add_header "cdn-cache-control" max-age=86400 always;', '/rrdp/', 'warned'],
  ['add_header Surrogate-Control max-age=86400;', '/rrdp/', 'warned'],
  ['add_header X-Accel-Expires 86400;', '/rrdp/', 'warned'],
  ['add_header ETag v1;', '/rrdp/', 'warned'],
  ['if_modified_since before;', '/rrdp/', 'warned'],
  ['ssl_session_tickets on;', '/rrdp/', 'warned'],
  ['location /repo/ { expires 1h; }', '/repo/', 'warned'],
  ['add_header Cache-Control no-store;', '/rrdp/', 'taken'],
  ['expires off; open_file_cache off; if_modified_since exact;', '/rrdp/', 'taken'],
  ['ssl_ciphers HIGH; ssl_conf_command Options ServerPreference;', '/rrdp/', 'taken'],
  ['ssl_protocols TLSv1.3 TLSv1.2; ssl_session_tickets off;', '/rrdp/', 'taken'],
  ['location /about/ { expires 1d; add_header Cache-Control public; }', '/rrdp/', 'taken'],
  ['client_max_body_size 1m; location /form { proxy_pass http://a; }', '/rrdp/', 'taken'],
  ['location ^~ /r { }', '/rrdp/', 'taken'],
  ['location /repo/ { }', '/repo/', 'taken'],
  ['location ^~ /about/ { deny all; }', '/', 'taken'],
  ['location = / { return 302 /ui; }', '/', 'taken'],
  ['location = /sitemap.xml { }', '/', 'taken'],
  ['location ~ ^/rfc8181/ { deny 192.0.2.1; proxy_pass https://krill; }', '/rrdp/', 'taken'],
  ['location ~ ^/(?P<page>a++)$ { }', '/rrdp/', 'taken'],
  ['# deny all;\nadd_header A "b; deny all;"; auth_basic off;', '/rrdp/', 'taken'],
])('%j with RRDP at %s is %s', (server, path, verdict) => {
  expect(verdicts({ server }, path)).toBe(verdict);
});

test("a rule in nginx.http reaches our servers, unless it is in one of the operator's", () => {
  expect(verdicts({ http: 'deny all;' })).toBe('warned');
  expect(verdicts({ http: 'server { deny all; }' })).toBe('taken');
});

test("a default in nginx.http has an effect on the operator's own blocks", () => {
  expect(verdicts({ http: 'root /publish;' })).toBe('warned');
  expect(verdicts({ http: 'root /publish;', server: 'location /a { }' })).toBe('taken');
  expect(verdicts({ http: 'error_page 404 /a; server { }' })).toBe('taken');
});
