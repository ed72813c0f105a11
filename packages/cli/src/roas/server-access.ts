/** Reads --server and its credentials. No secret is an argument, because other users see those. */
import { X509Certificate } from 'node:crypto';
import { isIp, isLoopback, parseIp, Secret, usageError } from '@krillmanager/core';
import { readGivenFile } from '@krillmanager/host/files/given-file';
import type { ServerAccess } from '@krillmanager/roas/server/connect';
import type { RoaContext } from './context.ts';

const serverOptions = {
  user: '--user',
  passwordFile: '--password-file',
  tokenFile: '--token-file',
  caFile: '--ca-file',
} as const;

/** @returns null if the command is for this node's own Krill @throws UserError (usage) */
export async function readServerAccess({
  options,
  environment,
  node,
}: Pick<RoaContext, 'options' | 'environment' | 'node'>): Promise<ServerAccess | null> {
  // A CI system sets a variable that it does not share with a job to the empty text.
  const variable = (name: string) => environment[name] || undefined;
  const serverVariable = options.from === undefined ? variable('KRILL_CLI_SERVER') : undefined;
  // As for krillc, root on a node means the cluster's Krill. `checkServerVariable` refuses a contradiction.
  const server =
    options.server ?? (serverVariable && (await node?.isUsable()) ? undefined : serverVariable);
  if (server === undefined) {
    for (const [key, option] of Object.entries(serverOptions))
      if (key in options) throw usageError(`${option} needs --server`, 'nothing was done; add it');
    return null;
  }
  const url = parseServer(server);
  const user = options.user ?? (options.tokenFile ? undefined : variable('KRILL_CLI_USER'));
  if (user === undefined && options.passwordFile !== undefined)
    throw usageError('--password-file needs a user', 'add --user, or set KRILL_CLI_USER');
  const [option, file, name] =
    user === undefined
      ? ['--token-file', options.tokenFile, 'KRILL_CLI_TOKEN']
      : ['--password-file', options.passwordFile, 'KRILL_CLI_PASSWORD'];
  const secret = (file === undefined ? variable(name) : await readGivenFile(option, file))?.trim();
  if (!secret) {
    throw user === undefined
      ? usageError(
          `there is no login for ${url}`,
          'set KRILL_CLI_USER and KRILL_CLI_PASSWORD, or KRILL_CLI_TOKEN; or give --user and --password-file',
        )
      : usageError(`there is no password for ${user}`, `set ${name}, or give ${option}`);
  }
  if (/\p{Cc}/u.test(secret))
    throw usageError(`${file ?? name} has more than one line`, 'put only the secret there');
  const caFiles = options.caFile
    ? [options.caFile]
    : variable('KRILL_HTTPS_ROOT_CERTS')?.split(':');
  const tlsCas = await Promise.all((caFiles ?? []).map(readTlsCa));
  return { url, user, secret: new Secret(secret), tlsCas, environment };
}

function parseServer(text: string): string {
  const url = URL.parse(text);
  const example = 'write it as https://krill.example.net';
  // The message omits the URL, which may have a password.
  if (url === null || !/^https?:$/.test(url.protocol) || url.search !== '')
    throw usageError("the server is not given as the URL of Krill's web interface", example);
  if (url.username !== '' || url.password !== '')
    throw usageError("the server's URL has a login", 'use KRILL_CLI_USER and KRILL_CLI_PASSWORD');
  const host = url.hostname.replaceAll(/[[\]]/g, '');
  const isLocal = host === 'localhost' || (isIp(host) && isLoopback(parseIp(host)));
  if (url.protocol === 'http:' && !isLocal)
    throw usageError(`${url.origin} would get the login without TLS`, example);
  return `${url.origin}${url.pathname.replace(/\/+$/, '')}`;
}

async function readTlsCa(file: string): Promise<string> {
  const pem = await readGivenFile('the TLS CA', file);
  try {
    new X509Certificate(pem);
    return pem;
  } catch (cause) {
    throw usageError(
      `${file} has no certificate in PEM`,
      "give the TLS CA's certificate, or the server's",
      cause,
    );
  }
}
