import { once } from 'node:events';
import { createServer } from 'node:https';
import { jest } from '@jest/globals';
import { opensslCertificates } from '@krillmanager/tls/certificates/openssl-certificates';
import Provider from 'oidc-provider';

/** A real provider of OpenID Connect. It takes any password, and the name up to "@" is the role. */
export async function startLoginProvider(ip: string, secret: string) {
  const certificates = opensslCertificates();
  const tlsCa = await certificates.issueCa('Logins', 10);
  const { certificate, key } = await certificates.server(tlsCa, [ip], 10);
  const url = `https://${ip}:13443`;
  // It warns of each default that is meant for tests.
  const warn = jest.spyOn(console, 'warn').mockImplementation(() => undefined);
  const provider = new Provider(url, {
    clients: [
      {
        client_id: 'krill',
        client_secret: secret,
        redirect_uris: ['https://krill.lab/auth/callback'],
      },
    ],
    ttl: { Interaction: 600, Session: 3600, Grant: 3600, AccessToken: 3600, IdToken: 3600 },
    claims: { openid: ['sub', 'role'], email: ['email'] },
    findAccount: (_context, id) => ({
      accountId: id,
      claims: () => ({ sub: id, email: id, role: id.split('@')[0] }),
    }),
  });
  warn.mockRestore();
  const server = createServer({ cert: certificate, key: key.reveal() }, provider.callback());
  await once(server.listen(13_443, ip), 'listening');
  return {
    url,
    authority: tlsCa.certificate,
    stop: () => server.close().closeAllConnections(),
  };
}
