import { createServer, type RequestListener, type Server } from 'node:http';
import { Server as NetServer } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { agreedVersion, Engine, statusOf } from './engine.ts';

let directory: string;
let server: Server | undefined;
const asked: string[] = [];

beforeEach(() => {
  directory = temporaryDirectory();
  asked.length = 0;
});

afterEach(() => {
  server?.closeAllConnections();
  server?.close();
  server = undefined;
});

const socketPath = () => join(directory, 'docker.sock');

/** A dockerd that offers API 1.52 and answers all other requests with `answers`. */
async function dockerdThat(answers: RequestListener): Promise<Engine> {
  server = createServer((request, response) => {
    asked.push(request.url ?? '');
    if (request.url !== '/version') return answers(request, response);
    response.setHeader('content-type', 'application/json');
    response.end('{"ApiVersion": "1.52"}');
  });
  await new Promise<void>((resolve) => server?.listen(socketPath(), resolve));
  return new Engine({ socketPath: socketPath() });
}

const json =
  (status: number, body: object): RequestListener =>
  (_request, response) => {
    response.writeHead(status, { 'content-type': 'application/json' });
    response.end(JSON.stringify(body));
  };

describe('a request to dockerd', () => {
  test('is made in the newest API that both sides know, asked for once', async () => {
    const engine = await dockerdThat(json(200, []));
    for (const _ of [1, 2]) await engine.ask('listing', (docker) => docker.listNodes());
    expect(asked).toEqual(['/version', '/v1.44/nodes', '/v1.44/nodes']);
  });

  test('can go without a version, for fields that are newer than ours', async () => {
    const engine = await dockerdThat(json(200, {}));
    await engine.askUnversioned('asking', (docker) => docker.info());
    expect(asked.at(-1)).toBe('/info');
  });

  test('that is refused fails in the words of dockerd', async () => {
    const engine = await dockerdThat(json(503, { message: 'This node is not a manager.' }));
    const failing = engine.ask('listing the nodes', (docker) => docker.listNodes());
    await expect(failing).rejects.toThrow(
      'listing the nodes: Docker answers 503: This node is not a manager.',
    );
    expect(statusOf(await failing.catch((error: unknown) => error))).toBe(503);
  });

  test('for what is not there finds nothing', async () => {
    const engine = await dockerdThat(json(404, { message: 'no such container' }));
    expect(await engine.find('looking', (docker) => docker.getContainer('x').inspect())).toBeNull();
  });

  test('to a dockerd that does not run says where to look', async () => {
    const engine = new Engine({ socketPath: socketPath() });
    await expect(engine.ask('listing', (docker) => docker.listNodes())).rejects.toMatchObject({
      message: `listing: Docker does not answer on ${socketPath()}`,
      hint: 'see "systemctl status docker"',
    });
  });

  test('does not reach a dockerd that is shutting down, and only serves its open connections', async () => {
    const engine = await dockerdThat(json(200, []));
    await engine.ask('listing', (docker) => docker.listContainers());
    // The `close` of an HTTP server would also end its idle connections.
    NetServer.prototype.close.call(server);
    const starting = engine.ask('starting', (docker) => docker.getContainer('x').start());
    await expect(starting).rejects.toThrow('starting: Docker does not answer');
    expect(asked).not.toContain('/v1.44/containers/x/start');
  });

  test('that is never answered ends', async () => {
    const engine = await dockerdThat(() => undefined);
    const hanging = engine.ask('listing', (docker) => docker.listNodes(), 100);
    await expect(hanging).rejects.toThrow('listing: Docker gave no answer within 0.1 s');
  });

  test('that is never answered does not stay open: the next ones would pile up behind it', async () => {
    const engine = await dockerdThat(() => undefined);
    const closed = new Promise((resolve) =>
      server?.on('connection', (socket) => socket.once('close', resolve)),
    );
    await engine.ask('listing', (docker) => docker.listNodes(), 100).catch(() => undefined);
    await closed;
  });

  test('whose answer breaks off ends', async () => {
    const engine = await dockerdThat((_request, response) => {
      response.writeHead(200, { 'content-length': '100' });
      response.write('[');
      setTimeout(() => response.destroy(), 10);
    });
    const broken = engine.ask('listing', (docker) => docker.listNodes(), 200);
    await expect(broken).rejects.toThrow('listing: Docker');
  });

  test('goes to the dockerd that has taken the place of another', async () => {
    const engine = await dockerdThat(json(400, { message: 'client version is too new' }));
    await expect(engine.ask('a', (docker) => docker.listNodes())).rejects.toThrow('too new');
    await expect(engine.ask('b', (docker) => docker.listNodes())).rejects.toThrow('too new');
    expect(asked.filter((url) => url === '/version')).toHaveLength(2);
  });
});

test.each([
  ['1.41', '1.41'],
  ['1.44', '1.44'],
  ['1.52', '1.44'],
  ['2.0', '1.44'],
])('a daemon that offers API %s is asked in %s', (offered, agreed) => {
  expect(agreedVersion(offered, '1.44')).toBe(agreed);
});
