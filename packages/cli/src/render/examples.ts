export const examples = `
"krillmanager help init" lists the options of init. They also work before the command.

Examples:
  open-cluster-ports                                       on each server
  krillmanager init                                        on a terminal: asks for everything
  krillmanager --slave=1 init                              on each slave, first
  krillmanager --slave-ips=10.0.0.2,10.0.0.3 init          on the master
  krillmanager --slave-ips=10.0.0.2,10.0.0.3 init --dry-run
  krillmanager status
  krillmanager krillc list
  krillmanager help init
  krillmanager help open-cluster-ports

Exit codes: 0 done, 1 failed, 2 usage, 3 needs confirmation, 4 another run holds the lock,
5 did not converge, 6 differs (with --exit-code).
`;

const examplesByCommand: Readonly<Record<string, readonly string[]>> = {
  init: [
    'krillmanager init --wizard',
    'krillmanager init --slave=1',
    'krillmanager init --slave-ips=10.0.0.2,10.0.0.3',
    'krillmanager init --slave=1 --master=10.0.0.1 --join-secret-file=/etc/krillmanager/join-secret --wait=600',
    'krillmanager init --join-secret-file=/etc/krillmanager/join-secret --slave-ips=10.0.0.2,10.0.0.3',
    'krillmanager init --slave-ips=10.0.0.2,10.0.0.3 --private',
    'krillmanager init --dry-run --json',
  ],
  edit: ['krillmanager edit', 'krillmanager edit --dry-run', 'EDITOR=nano krillmanager edit'],
  status: [
    'krillmanager status',
    'krillmanager status --watch',
    'krillmanager status --quiet',
    'krillmanager status --json',
  ],
  explain: [
    'krillmanager explain',
    'krillmanager explain disk-full',
    'krillmanager explain KrillManagerNodeDown',
  ],
  probe: [
    'krillmanager probe',
    'krillmanager probe https://rrdp.example.net/rrdp/notification.xml',
    'krillmanager probe --textfile=/var/lib/prometheus/node-exporter/probe.prom',
    'krillmanager probe --json --ca-file=authority.pem https://rrdp.example.net/rrdp/notification.xml',
  ],
  roas: ['krillmanager roas export >roas.csv', 'krillmanager roas apply roas.csv'],
  'roas export': [
    'krillmanager roas export >roas.csv',
    'krillmanager roas export --ca example --from /mnt/backups/krill.tgz --json',
    'krillmanager roas export --server https://krill.example.net --token-file token',
  ],
  'roas apply': [
    'krillmanager roas apply roas.csv --dry-run',
    'krillmanager roas apply roas.csv --yes --json',
    'krillmanager roas apply vrps.csv --ca example',
    'krillmanager roas apply roas.csv --routes routes.csv --base before.csv',
    "krillmanager roas apply roas.csv --yes --allow-invalid '192.0.2.0/24 from AS64511'",
    'krillmanager roas apply roas.csv --server https://krill.example.net --user ci --yes --message CHG-4711',
  ],
  'roas history': [
    'krillmanager roas history 192.0.2.0/24',
    'krillmanager roas history AS64496 --json',
    'krillmanager roas history --since 2027-01-01 --until 2027-04-01 --csv',
  ],
  aspas: ['krillmanager aspas export >aspas.csv', 'krillmanager aspas apply aspas.csv'],
  'aspas export': ['krillmanager aspas export >aspas.csv'],
  'aspas apply': [
    'krillmanager aspas apply aspas.csv --dry-run',
    'krillmanager aspas apply aspas.csv --yes --message CHG-4711',
  ],
  pipeline: ['krillmanager pipeline check', 'krillmanager pipeline apply --yes'],
  'pipeline check': [
    'krillmanager pipeline check --server https://krill.example.net --user ci-check',
  ],
  'pipeline apply': [
    'krillmanager pipeline apply --yes --server https://krill.example.net --user ci',
  ],
  'pipeline drift': ['krillmanager pipeline drift --branch production --json'],
  accept: [
    'krillmanager accept --dry-run',
    'krillmanager accept',
    'krillmanager accept --yes --json',
  ],
  backup: [
    'krillmanager backup',
    'krillmanager backup /mnt/backups',
    'krillmanager backup --json /mnt/backups/krill.tgz',
    'krillmanager backup --local',
  ],
  'backup list': ['krillmanager backup list', 'krillmanager backup list vault: --json'],
  'backup verify': [
    'krillmanager backup verify',
    'krillmanager backup verify /mnt/backups/krill.tgz',
    'krillmanager backup verify vault:',
  ],
  restore: [
    'krillmanager restore --dry-run /mnt/backups/krill.tgz',
    'krillmanager restore /mnt/backups/krill.tgz',
    'krillmanager restore vault:h1/backup-20261121-153012.tgz',
    'krillmanager restore /var/lib/krill/data',
  ],
  users: ['krillmanager users add joe@example.net --role admin', 'krillmanager users list'],
  'users add': [
    'krillmanager users add joe@example.net --role admin',
    'krillmanager users add ci --role roas --ca example --password-file ci.password',
    'krillmanager users add ci --ca example,other --keep-password --yes',
  ],
  'users remove': ['krillmanager users remove joe@example.net'],
  'users list': ['krillmanager users list', 'krillmanager users list --json'],
  'users replace-token': ['krillmanager users replace-token'],
  completion: ['source <(krillmanager completion bash)', 'source <(krillmanager completion zsh)'],
  'man-page': ['krillmanager man-page | man -l -'],
  reissue: ['krillmanager reissue --dry-run', 'krillmanager reissue'],
  'revoke-old-key': [
    'krillmanager revoke-old-key --dry-run example',
    'krillmanager revoke-old-key example',
  ],
  publishers: ['krillmanager publishers', 'krillmanager publishers example-isp --json'],
  audit: ['krillmanager audit', 'krillmanager audit --json'],
  'compare-copies': [
    'krillmanager compare-copies',
    'krillmanager compare-copies --dry-run --json',
    'krillmanager compare-copies --from 192.0.2.1 --dry-run',
  ],
  recover: ['krillmanager recover --dry-run', 'krillmanager recover'],
  'replace-keys': ['krillmanager replace-keys --dry-run', 'krillmanager replace-keys'],
  upgrade: [
    'krillmanager upgrade --dry-run krillmanager-2.1.0.tar.gz',
    'krillmanager upgrade krillmanager-2.1.0.tar.gz',
    'krillmanager upgrade --without 10.0.0.3 krillmanager-2.1.0.tar.gz',
    'krillmanager upgrade --rollback',
    'krillmanager upgrade --defaults --dry-run',
    'krillmanager upgrade --defaults',
  ],
  report: ['krillmanager report', 'krillmanager report --json /tmp/report.tar.gz'],
  events: [
    'krillmanager events',
    'krillmanager events --since=7d --json',
    'krillmanager events -f',
  ],
  pause: ['krillmanager pause', 'krillmanager pause --for=30m'],
  resume: ['krillmanager resume'],
  start: ['krillmanager start'],
  stop: ['krillmanager stop', 'krillmanager stop --dry-run'],
  drain: [
    'krillmanager drain && systemctl poweroff',
    'krillmanager drain 10.0.0.2 --dry-run',
    'krillmanager drain 10.0.0.2 --yes --json',
  ],
  undrain: ['krillmanager undrain', 'krillmanager undrain 10.0.0.2'],
  restart: ['krillmanager restart', 'krillmanager restart krill'],
  certs: ['krillmanager certs', 'krillmanager certs --json'],
  renew: ['krillmanager renew', 'krillmanager renew --force'],
  logs: [
    'krillmanager logs nginx -f --tail=20',
    'krillmanager logs nginx --since=yesterday --until=2h',
    'krillmanager logs agent',
    'krillmanager logs krill --json',
  ],
  leave: ['krillmanager leave --dry-run', 'krillmanager leave', 'krillmanager leave --force'],
  config: ['krillmanager config check', 'krillmanager config show --private'],
  show: ['krillmanager config show', 'krillmanager config show --private --json'],
  check: ['krillmanager config check --config=new.yaml'],
  schema: ['krillmanager config schema > krillmanager.schema.json'],
  nginx: ['krillmanager config nginx --config=caching.yaml >/etc/nginx/nginx.conf'],
  help: ['krillmanager help init', 'krillmanager help config show'],
  krillc: ['krillmanager krillc list', 'krillc roas list --ca example'],
  version: ['krillmanager version', 'krillmanager version --json'],
};

export function examplesOf(command: string): string {
  const lines = examplesByCommand[command];
  return lines === undefined ? '' : `\nExamples:\n${lines.map((line) => `  ${line}\n`).join('')}`;
}
