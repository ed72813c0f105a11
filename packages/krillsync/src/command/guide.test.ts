import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';

const root = join(import.meta.dirname, '../../../..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const guide = read('docs/krillsync.md');

/** The lines of the first NGINX block with this beginning, without indentation. */
function blockIn(text: string, beginning: string): readonly string[] {
  const lines = text.slice(text.indexOf(beginning)).split('\n');
  const end = lines.findIndex((line) => /^ {0,2}}$/.test(line));
  return lines.slice(0, end + 1).map((line) => line.trim());
}

test("the guide's NGINX lets no cache remember an error, as the cluster's does", () => {
  const map = 'map $status $error_cache {';
  expect(blockIn(guide, map)).toEqual(blockIn(read('templates/nginx.conf'), map));
  for (const location of ['location /rrdp/ {', 'location = /rrdp/notification.xml {']) {
    // If a location sets a header, it loses those of its server.
    expect(blockIn(guide, location)).toContain('add_header Cache-Control $error_cache always;');
  }
});

test('each line of the guide that publishes by itself holds large removals', () => {
  const lines = guide.split('\n').filter((line) => /^(\* \* \*|ExecStart=).*krillsync /.test(line));
  expect(lines).toHaveLength(2);
  for (const line of lines) expect(line).toContain(' --max-removal ');
});

test("the guide's NGINX and the caching one date the notification as the cluster's does", () => {
  const map = 'map "$status|$http_if_none_match';
  const ours = blockIn(read('templates/nginx.conf'), map);
  expect(ours).toContain('default $sent_http_last_modified;');
  for (const text of [guide, read('templates/nginx-caching.conf')]) {
    expect(blockIn(text, map)).toEqual(ours);
    expect(text).toContain('add_header Last-Modified $notification_date;');
  }
});
