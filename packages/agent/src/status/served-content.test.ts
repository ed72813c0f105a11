import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { createSecureContext } from 'node:tls';
import { describe, expect, test } from '@jest/globals';
import { dayMs, sessionAndSerial, usualSettings } from '@krillmanager/core';
import { opensslCertificates } from '@krillmanager/tls/certificates/openssl-certificates';
import { servedContent, servedKrillProxy } from './served-content.ts';

const session = '9df4b597-af9e-4dca-bdda-719cce2c4e28';
const tag = (attributes: string): string =>
  `<?xml version="1.0"?>\n<!-- a comment -->\n<notification ${attributes}>\n<snapshot session_id="x" serial="9"/></notification>`;

describe('session and serial of a notification', () => {
  test.each([
    ['in the usual order', `version="1" session_id="${session}" serial="15"`],
    ['in another', `serial="15" session_id="${session}" version="1"`],
    ['on several lines', `version="1"\n  session_id="${session}"\n  serial="15"`],
  ])('%s', (_how, attributes) => {
    expect(sessionAndSerial(tag(attributes))).toEqual({ session, serial: 15 });
  });

  test.each([
    ['nothing', ''],
    ['a page', '<html><body>404</body></html>'],
    ['no session', tag('version="1" serial="15"')],
    ['no serial', tag(`version="1" session_id="${session}"`)],
    ['a serial that is no number', tag(`session_id="${session}" serial="x"`)],
    [
      'a snapshot',
      tag(`session_id="${session}" serial="15"`).replaceAll('notification', 'snapshot'),
    ],
  ])('are not found in %s', (_what, text) => {
    expect(() => sessionAndSerial(text)).toThrow('not a notification');
  });
});

/** What the agent finds if NGINX presents a certificate that was issued this many days ago. */
async function foundWith(ageDays: number, days: number, signers = 1) {
  const now = () => Date.now() - ageDays * dayMs;
  const authorities = await Promise.all(
    Array.from({ length: signers }, () => opensslCertificates().issueCa('Test', 3650)),
  );
  const [trusted, signer = trusted] = authorities;
  if (trusted === undefined || signer === undefined) throw new Error('no authority');
  const { certificate, key } = await opensslCertificates({ now }).server(
    signer,
    ['rrdp.lab'],
    days,
  );
  const server = createServer({ cert: certificate, key: key.reveal() }, (_question, answer) => {
    answer.end(tag(`session_id="${session}" serial="15"`));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const trust = createSecureContext({ ca: trusted.certificate });
  const ports = { ...usualSettings.ports, https: port, rsync: 1 };
  try {
    return {
      repository: await servedContent('rrdp.lab', trust, ports),
      frontDoor: await servedKrillProxy('rrdp.lab', trust, ports),
    };
  } finally {
    server.close();
  }
}

describe('a certificate', () => {
  test.each([
    ['that is young', 10, 90, null],
    ['of a few days', 1, 7, null],
    ['that was not renewed', 80, 90, /^NGINX: its certificate expires at .* it was not renewed$/],
    ['of a few days that nobody renewed', 6, 7, /expires at/],
    ['that has expired', 91, 90, /^NGINX: its certificate expired at /],
    ['that is not valid yet', -2, 90, /^NGINX: its certificate is not valid before /],
  ])('%s does not block the content', async (_what, ageDays, days, problem) => {
    const { repository, frontDoor } = await foundWith(ageDays, days);
    expect(repository).toMatchObject({ session, serial: 15, httpProblem: null });
    expect(frontDoor.httpProblem).toBeNull();
    expect(repository.certificate?.names).toContain('rrdp.lab');
    for (const { certificateProblem: told } of [repository, frontDoor]) {
      if (problem === null) expect(told).toBeNull();
      else expect(told).toMatch(problem);
    }
  });

  test('of another server is not accepted', async () => {
    const { repository, frontDoor } = await foundWith(10, 90, 2);
    for (const { httpProblem } of [repository, frontDoor]) {
      expect(httpProblem).toContain('NGINX: another certificate: ');
    }
  });
});
