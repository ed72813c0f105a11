import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, test } from '@jest/globals';
import { RrdpRepository } from '@krillmanager/testkit';
import { expectServes, publishTwo } from '../testing/first-publication.ts';
import type { HttpsOrigin } from '../testing/https-origin.ts';
import { type HttpsScene, offerEach } from '../testing/https-scene.ts';
import { type NodeOnDisk, namesBelow, notificationUri } from '../testing/node-on-disk.ts';
import { krillsync } from '../testing/run-command.ts';
import { httpsSource, sourceCache } from './https-source.ts';

let scene: HttpsScene;
let node: NodeOnDisk;
let repository: RrdpRepository;
let origin: HttpsOrigin;

const publish = (dir: string) => publishTwo(new RrdpRepository({ dir }));
offerEach(publish, (offered) => {
  ({ scene, node, repository, origin } = offered);
});

describe('an https source', () => {
  test('is given the user and password of its URI, which nothing shows', async () => {
    const asked = new Set<string | undefined>();
    origin.behaviour.intercept = ({ headers }) => {
      asked.add(headers.authorization);
      return false;
    };
    const base = origin.base.replace('//', '//krill:s3%20cret@');
    const state = join(node.root, 'state');
    const given = [notificationUri.text, '--source-uri-base', base, '-s', state];
    const { code, out, err } = await krillsync(...given, '--ca-file', origin.caFile, '-vvv');
    expect(code).toBe(0);
    expect([...asked]).toEqual([`Basic ${Buffer.from('krill:s3 cret').toString('base64')}`]);
    const written = namesBelow(state).map((name) => join(state, name));
    const texts = written
      .filter((path) => statSync(path).isFile())
      .map((path) => readFileSync(path));
    expect(`${out}${err}${texts.join()}`).not.toMatch(/krill:|cret/);
  });

  test.each(['192.0.2.1', '[2001:db8::1]'])('can be asked for the address %s', async (name) => {
    const hosts = new Set<string | undefined>();
    origin.behaviour.intercept = ({ headers }) => {
      hosts.add(headers.host);
      return false;
    };
    const { base, caFile } = origin;
    const cache = sourceCache(join(node.root, 'state'));
    const options = { base, caFile, name, cache, insecure: false, env: {}, userAgent: 'test' };
    await node.update({ source: httpsSource({ ...options, notification: 'notification.xml' }) });
    expectServes(node, repository);
    expect([...hosts]).toEqual([name]);
  });

  test('that is not trusted is not read, unless told so', async () => {
    await expect(node.update({ source: scene.source(node, { caFile: '' }) })).rejects.toThrow(
      /cannot fetch https:\/\/localhost:\d+\/rrdp\/notification.xml: its certificate is not from a trusted TLS CA \(see --ca-file, /,
    );
    await node.update({ source: scene.source(node, { caFile: '', insecure: true }) });
    expectServes(node, repository);
  });

  test('that speaks no TLS is told from one that is not there', async () => {
    const plain = createServer((_, response) => void response.end()).listen(0, '127.0.0.1');
    await once(plain, 'listening');
    const { port } = plain.address() as AddressInfo;
    const ask = () =>
      krillsync(
        notificationUri.text,
        ...['--source-uri-base', `https://127.0.0.1:${port}/`, '-s', node.root],
      );
    expect((await ask()).err).toContain(
      `:${port}/notification.xml: the server there does not speak TLS`,
    );
    plain.close();
    plain.closeAllConnections();
    expect((await ask()).err).toContain('ECONNREFUSED');
  });

  test.each([
    ['that is not there', 'ENOENT', undefined],
    ['that is empty', 'it has no certificate in PEM', ''],
    ['that is a key', 'it has no certificate in PEM', '-----BEGIN PRIVATE KEY-----\n'],
  ])('is not asked with a CA file %s', (_, why, content) => {
    const file = join(scene.root, 'ca');
    if (content !== undefined) writeFileSync(file, content);
    expect(() => scene.source(node, { caFile: file })).toThrow(
      `cannot read the CA file ${file}: ${why}`,
    );
    expect(origin.answers).toEqual([]);
  });

  test('is trusted when the system knows its authority', async () => {
    const given = [notificationUri.text, '--source-uri-base', origin.base, '-s', node.root];
    const program = [join(import.meta.dirname, '../main.ts'), ...given];
    const env = { ...process.env, SSL_CERT_FILE: origin.caFile, NODE_OPTIONS: '' };
    await promisify(execFile)(process.execPath, program, { env });
    expect(node.notification().serial).toBe(repository.serial);
  });

  test('is reached through a proxy', async () => {
    const asked: string[] = [];
    const proxy = createServer().on('connect', ({ url = '' }, client, head) => {
      asked.push(url);
      const upstream = connect(origin.port, '127.0.0.1', () => {
        client.write('HTTP/1.1 200 ok\r\n\r\n');
        upstream.write(head);
        upstream.pipe(client).pipe(upstream);
      });
      upstream.on('error', () => client.destroy());
      client.on('error', () => upstream.destroy());
    });
    proxy.listen(0, '127.0.0.1');
    await once(proxy, 'listening');
    const { port } = proxy.address() as AddressInfo;
    const https_proxy = `http://127.0.0.1:${port}`;
    await node.update({ source: scene.source(node, { env: { https_proxy } }) });
    expectServes(node, repository);
    expect(asked).toEqual([`localhost:${origin.port}`]);
    const around = { https_proxy, no_proxy: 'localhost' };
    await node.update({ source: scene.source(node, { env: around }) });
    expect(asked).toHaveLength(1);
    proxy.close();
  });
});
