import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type Certificates,
  type ContainerSpec,
  type DesiredServing,
  nginxSpec,
  originsForNginx,
  originsOf,
  paths,
  readable,
  rsyncdSpec,
  tmpfs,
} from '@krillmanager/core';
import { withWorkDirectory } from '@krillmanager/host';
import { runTrial, type TrialPorts } from './run-trial.ts';

/**
 * rsyncd has no option that checks its file, and it only logs most faults. So a client starts an rsyncd on a pipe,
 * and lists its modules. Any log line other than that of this request is a fault.
 */
const checkRsyncd = `export RSYNC_LOG=/tmp/log
RSYNC_CONNECT_PROG='rsync --daemon --config=/serving/rsyncd.conf --log-file=/tmp/log' \\
  rsync rsync://localhost/ >/dev/null 2>/tmp/client
code=$?
grep -Eiv 'connect from|module-list request' /tmp/log 2>/dev/null | cut -d' ' -f4- | sort -u | grep . && exit 1
[ $code = 0 ] || { echo 'it cannot read its file'; exit 1; }`;

const checks = {
  nginx: { spec: nginxSpec, argv: ['nginx', '-t', '-q', '-c', '/serving/nginx.conf'] },
  rsyncd: { spec: rsyncdSpec, argv: ['sh', '-c', checkRsyncd] },
} as const;

/** Lets NGINX or rsyncd check the desired configuration in a container. @returns why it refuses that, or null */
export const tryServing = (
  service: keyof typeof checks,
  { serving, release, settings }: DesiredServing,
  ports: TrialPorts & { readonly certificates: Certificates },
): Promise<string | null> =>
  withWorkDirectory(paths.state, async (work) => {
    // Stand-ins for the files in tls/, by their extension. A new cluster has no certificate yet.
    const { certificate, key } = await ports.certificates.issueCa('trial', 1);
    const dummyFiles = { pem: certificate, key: key.reveal(), conf: 'set $thumbprint "";' };
    for (const name of ['tls', 'origin']) await mkdir(join(work, name));
    const origins = originsOf(settings).map((origin) => ({ ...origin, addresses: [] }));
    await writeFile(join(work, 'origins.conf'), originsForNginx(origins));
    // A mirror's NGINX reads the CAs of its origins at their path on the host.
    const originCas = settings.originAuthorities
      ? readable(work, paths.serving)
      : readable(paths.systemCas);
    for (const { to } of serving.follows.filter((file) => file.to.startsWith('tls/'))) {
      await writeFile(join(work, to), Reflect.get(dummyFiles, to.split('.').at(-1) ?? ''));
    }
    for (const { path, content } of serving.files) await writeFile(join(work, path), content);
    const spec: ContainerSpec = {
      ...checks[service].spec(release, settings),
      name: `${service}-trial-${process.pid}`,
      argv: checks[service].argv,
      mounts: [
        readable(work, '/serving'),
        ...(settings.publication ? [originCas] : []),
        ...['/tmp', '/run', '/logs'].map((at) => tmpfs(at)),
      ],
      health: null,
    };
    const refusal = await runTrial(spec, null, ports);
    const lines = serving.files.find(({ path }) => path === 'nginx.conf')?.content.split('\n');
    // Only NGINX's "[emerg]" message is kept. The line is quoted, because the operator does not have the rendered file.
    const quoteLine = (_: string, at: string) => `, at: ${lines?.[Number(at) - 1]?.trim()}`;
    return (
      refusal &&
      (/\[emerg\] (?:\d+#\d+: )?(.*?)(?:; nginx: |$)/.exec(refusal)?.[1] ?? refusal).replace(
        / in \/serving\/nginx\.conf:(\d+)/,
        quoteLine,
      )
    );
  });
