import { expect, test } from '@jest/globals';
import { withPlainErrors } from './plain-errors.ts';

test.each([
  [
    "not checked: ENOTCONN: socket is not connected, stat '/proc/7877/fd/26/krill/data'",
    'not checked: the volume is not connected to enough bricks (krill/data)',
  ],
  [
    "Unknown system error -116: Unknown system error -116, open '/proc/self/fd/9/audit.json'; wait",
    'stale file handle (audit.json); wait',
  ],
  ["EIO: i/o error, scandir '/proc/1/fd/2/'", 'i/o error'],
  ['ENOSPC: no space left on device, write; free some', 'no space left on device; free some'],
  [
    "EROFS: read-only file system, rename '/srv/a.new' -> '/srv/a'",
    'read-only file system (/srv/a.new)',
  ],
  ['tar: /proc/12/fd/3/krill: Cannot open', 'tar: krill: Cannot open'],
  [
    'NGINX: connect ECONNREFUSED 127.0.0.1:443; see its log',
    'NGINX: connection refused (127.0.0.1:443); see its log',
  ],
  ['connect ENOENT /run/docker.sock', 'no such file or directory (/run/docker.sock)'],
  [
    'cannot list the markers (ENOTCONN)',
    'cannot list the markers (the volume is not connected to enough bricks)',
  ],
  ['getaddrinfo ENOTFOUND rpki.example.net', 'name not found in DNS (rpki.example.net)'],
  ['read ECONNRESET after 3 s', 'connection reset after 3 s'],
  [
    'NGINX: write EPROTO 80B8D1F3A77F0000:error:0A000458:SSL routines:ssl3_read_bytes:tlsv1 unrecognized name:../deps/openssl/openssl/ssl/record/rec_layer_s3.c:916:SSL alert number 112\n; see its log',
    'NGINX: TLS error (tlsv1 unrecognized name); see its log',
  ],
  ['NGINX: error:0480006C:PEM routines::no start line', 'NGINX: TLS error (no start line)'],
])('%s', (raw, plain) => {
  expect(withPlainErrors(raw)).toBe(plain);
});

test.each([
  'rsync://rpki.example.net/repo/EIO/0/EPERM.roa is refused',
  'the publisher EXAMPLE: 3 objects, expired',
  'Krill says ERROR: bad request, try again',
  '/var/lib/krillmanager/local/settings.json is damaged',
])('other words stay: %s', (text) => {
  expect(withPlainErrors(text)).toBe(text);
});
