import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { askHttp } from '@krillmanager/host';
import { timeoutMs } from './killable.ts';
import type { LoneKrill } from './lone-krill.ts';

export interface WritingCall {
  readonly name: string;
  /** @returns whether Krill has accepted it */
  readonly send: (krill: LoneKrill) => Promise<boolean>;
  /** It is several commands. After a kill, it may be half done until the operator repeats it. */
  readonly hasSteps?: boolean;
}

const krillc = (line: string, last?: (krill: LoneKrill) => Promise<string>): WritingCall => ({
  name: line,
  send: async (krill) =>
    (await krill.krillc(last ? `${line} ${await last(krill)}` : line)).code === 0,
});

export const post = (path: string): WritingCall => ({
  name: `POST ${path}`,
  send: ({ socket: socketPath }) =>
    askHttp(`http://localhost${path}`, { socketPath, method: 'POST', timeoutMs }).then(
      ({ status }) => status === 200,
      () => false,
    ),
});

const inSteps = (call: WritingCall): WritingCall => ({ ...call, hasSteps: true });

/** After a kill, a local child learns of a change at its next contact, as a remote one always does. */
const withContact = ({ name, send }: WritingCall): WritingCall => ({
  name,
  send: async (krill) =>
    (await send(krill)) &&
    (await krill.rests()) &&
    post('/api/v1/cas/life/sync/parents').send(krill),
});

async function routerRequest({ root }: LoneKrill): Promise<string> {
  const file = join(root, 'router.der');
  const key = `-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ${file}.key`;
  const use = '-subj /CN=ROUTER-0000FDE8 -addext extendedKeyUsage=1.3.6.1.5.5.7.3.30';
  execFileSync('openssl', `req ${key} ${use} -outform DER -out ${file}`.split(' '), {
    stdio: 'pipe',
  });
  return file;
}

const routerKey = async (krill: LoneKrill) =>
  (await krill.read('cas/life/bgpsec'))[0].key_identifier;

const child = '--ca testbed --child life';

/** The CAs that the calls change. */
export const changedCas = ['life', 'testbed', 'benchmark-1', 'benchmark-2'];

/** The life of a CA. Each call needs those before it. */
export const writingCalls: readonly WritingCall[] = [
  krillc('add --ca life'),
  post('/api/v1/cas/life/id'),
  krillc('pubserver publishers add --request <(repo request --ca life)'),
  krillc('repo configure --ca life --response <(pubserver publishers response --publisher life)'),
  krillc(`children add ${child} -4 10.9.0.0/16 --request <(parents request --ca life)`),
  krillc(`parents add --ca life --parent testbed --response <(children response ${child})`),
  inSteps(withContact(krillc(`children update ${child} -4 10.9.0.0/16 --asn AS65000`))),
  krillc('roas update --ca life --add 10.9.0.0/24=>65000 --add 10.9.1.0/24=>65000'),
  krillc('roas update --ca life --remove 10.9.1.0/24=>65000'),
  krillc('aspas add --ca life --aspa AS65000=>AS65001'),
  krillc('aspas update --ca life --customer AS65000 --add AS65002'),
  krillc('aspas remove --ca life --customer AS65000'),
  krillc('bgpsec add --ca life --asn AS65000 --csr', routerRequest),
  krillc('bgpsec remove --ca life --asn AS65000 --key', routerKey),
  krillc('keyroll init --ca life'),
  krillc('keyroll activate --ca life'),
  krillc(`children suspend ${child}`),
  krillc(`children unsuspend ${child}`),
  krillc('pubserver server session-reset'),
  krillc('pubserver delete rsync://rsync.lab/repo/life/'),
  post('/api/v1/cas/life/sync/repo'),
  post('/api/v1/cas/life/sync/parents'),
  post('/api/v1/bulk/cas/force_publish'),
  krillc('delete --ca life'),
  inSteps(krillc('parents remove --ca benchmark-1 --parent testbed')),
  krillc('children remove --ca testbed --child benchmark-2'),
  inSteps(krillc('pubserver publishers remove --publisher benchmark-2')),
];
