import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { formatTal, readTal } from './tal.ts';

const dir = temporaryDirectory();

const { publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
const key = publicKey.export({ type: 'spki', format: 'der' });
const base64 = key.toString('base64').replace(/.{64}/g, '$&\n');
const uris = ['https://ta.example.net/ta.cer', 'rsync://ta.example.net/ta/ta.cer'];
const clean = `${uris.join('\n')}\n\n${base64}\n`;

function read(content: string | Buffer) {
  const file = join(dir, 'x.tal');
  writeFileSync(file, content);
  return readTal(file);
}

test.each<[string, string | Buffer]>([
  ['as the standard has it', clean],
  ['with comments', `# the anchor\n# of all\n${clean}`],
  ['with a byte-order mark', `\ufeff${clean}`],
  ['in UTF-16', Buffer.from(`\ufeff${clean}`, 'utf16le')],
  ['without its empty line', clean.replace('\n\n', '\n')],
  ['with the line ends of Windows', clean.replaceAll('\n', '\r\n')],
  ['with white space around its lines', clean.replaceAll('\n', '\u00a0 \n  ')],
])('reads a TAL %s', (_, content) => {
  expect(read(content)).toEqual({ file: join(dir, 'x.tal'), uris, key });
});

test.each([
  ['a page', '<html>', 'it names no rsync or https URI of a certificate'],
  ['a TAL without key', uris.join('\n'), 'after its URIs, it has no public key in base64'],
  ['half a key', clean.slice(0, 200), 'after its URIs, it has no public key in base64'],
])('refuses %s, and says why', (_, content, why) => {
  expect(() => read(content)).toThrow(`x.tal is no trust anchor locator: ${why}`);
});

test('writes what it reads', () => {
  const [uri = ''] = uris;
  expect(read(formatTal(uri, read(clean)))).toEqual({ ...read(clean), uris: [uri] });
});
