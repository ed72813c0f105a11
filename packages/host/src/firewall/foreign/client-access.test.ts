/* Real rules in a network namespace of their own. The kernel says who gets through, and the verdict has to agree. */
import { once } from 'node:events';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { parseIp, usualSettings } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { execa } from 'execa';
import type { Argv } from '../../programs/start-program.ts';
import { nftRuleset } from '../nft-ruleset.ts';
import { chainsThatAdmit } from '../open-cluster-ports.ts';
import { type ClientAccess, clientAccess } from './client-access.ts';
import { readInputChains } from './read-firewalls.ts';

// In a container, even root gets no network namespace.
const { failed } = await execa('unshare', ['--net', 'nft', 'list', 'ruleset'], { reject: false });
const describeIfNetns = failed ? describe.skip : describe;

const nodes = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map(parseIp);
const [stranger, balancer] = ['203.0.113.9', '198.51.100.7'];
const thisServer = { addresses: nodes.slice(0, 1), interfaces: ['eth0'] };

async function namespace() {
  const holder = execa('unshare', ['--net', 'sh', '-c', 'echo; exec cat'], { reject: false });
  await once(holder.stdout, 'data');
  const run = async (argv: Argv, input = '') =>
    (await execa('nsenter', [`--net=/proc/${holder.pid}/ns/net`, ...argv], { input })).stdout;
  return { pid: holder.pid, run, end: () => holder.stdin.end() };
}

/** The listener stays in the first namespace. All sources wait for their answers at the same time. */
const connect = `import ctypes, os, socket, sys, threading
server = socket.create_server(('', 443))
assert ctypes.CDLL(None).setns(os.open(sys.argv[1], os.O_RDONLY), 0) == 0
passed = []
def connect(source):
  try: socket.create_connection(('10.0.0.1', 443), 0.3, (source, 50000)); passed.append(source)
  except OSError: pass
threads = [threading.Thread(target=connect, args=[source]) for source in sys.argv[2:]]
for thread in threads: thread.start()
for thread in threads: thread.join()
for source in sys.argv[2:]:
  if source in passed: print(source)`;

const nft = (rules: string, policy = 'drop', more = '') => `nft -f - <<'END'
table inet filter {
  ${more}
  chain input { type filter hook input priority 0; policy ${policy}
    ct state established,related accept
    iif lo accept
    meta l4proto { icmp, ipv6-icmp } accept
    tcp dport 22 accept
    ${rules}
  }
}
END`;

const iptables = (
  rules: string,
  policy = 'DROP',
  program = 'iptables-nft',
) => `${program}-restore <<'END'
*filter
:INPUT ${policy}
:web -
-A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A INPUT -i lo -j ACCEPT
-A INPUT -p icmp -m icmp --icmp-type 8 -j ACCEPT
-A INPUT -s 10.0.0.2 -m comment --comment "a node -j DROP" -j ACCEPT
${rules}
COMMIT
END`;

const set = (name: string, type: string, elements: string) =>
  `set ${name} { type ${type}; flags interval; elements = { ${elements} }; }\n`;

/** As firewalld has it: no policy, a zone by goto, and a reject at the end. */
const zones = (allowed: string) =>
  nft(
    'ct status dnat accept; ct state invalid drop; jump zones; reject with icmpx admin-prohibited',
    'accept',
    `chain allow { ip6 daddr fe80::/64 udp dport 546 accept; ${allowed}
     }
     chain public { jump allow; reject with icmpx admin-prohibited; }
     chain trusted { accept; }
     chain zones { iifname "docker0" goto trusted; iifname "eth0" goto public; goto public; }`,
  );

const nodeRule = 'ip saddr { 10.0.0.1, 10.0.0.2, 10.0.0.3 } accept';

describeIfNetns('a real firewall', () => {
  let server: Awaited<ReturnType<typeof namespace>>;
  let outside: typeof server;
  let calls: string[];

  beforeEach(async () => {
    calls = [];
    [server, outside] = await Promise.all([namespace(), namespace()]);
    await server.run(
      ['ip', '-batch', '-'],
      `link add eth0 type veth peer name eth0 netns ${outside.pid}
       address add 10.0.0.1/32 dev eth0\nlink set eth0 up\nroute add default dev eth0\n`,
    );
    await outside.run(
      ['ip', '-batch', '-'],
      `address add ${stranger} dev eth0\naddress add ${balancer} dev eth0
       link set eth0 up\nroute add default dev eth0\n`,
    );
  });
  afterEach(() => {
    for (const each of [server, outside]) each.end();
  });

  async function load(script: string, to = thisServer) {
    await server.run(['sh', '-e'], script);
    const run = (argv: Argv) => {
      calls.push(argv.join(' '));
      return server.run(argv);
    };
    return { chains: await readInputChains(run, `/proc/${server.pid}/net`), server: to };
  }

  async function verdictAndTruth(script: string) {
    const { state } = clientAccess(await load(script), 443, nodes);
    const sources = [`/proc/${outside.pid}/ns/net`, stranger, balancer];
    return [state, await server.run(['/usr/bin/python3', '-I', '-S', '-c', connect, ...sources])];
  }

  test.each([
    ['only the nodes', nft(nodeRule)],
    [
      'a set of the nodes',
      nft('ip saddr @n accept', 'drop', set('n', 'ipv4_addr', '10.0.0.1-10.0.0.3')),
    ],
    [
      'a drop of all others',
      nft('ip saddr != @n drop', 'accept', set('n', 'ipv4_addr', '10.0.0.2/31')),
    ],
    ['a drop of the port', nft('tcp dport 443 ip daddr 10.0.0.1 drop', 'accept')],
    ['a reject before the accept', nft('tcp dport < 1024 reject; tcp dport 443 accept')],
    [
      'other ports and protocols',
      nft('udp dport 443 accept; tcp dport { 80, 444-999 } accept; tcp sport 443 accept'),
    ],
    [
      'loopback, Docker and multicast',
      nft('ip saddr 127.0.0.0/8 accept; iifname "docker*" accept; ip daddr 224.0.0.0/4 accept'),
    ],
    ['a bridge of Docker', nft('iifname "br-0123456789ab" accept')],
    ['untracked packets, of which there are none', nft('ct state untracked accept')],
    ['a chain without a name for another port', nft('tcp dport 25 jump { accept; }')],
    ['flags that no first packet has', nft('tcp flags > syn accept; tcp flags ! syn accept')],
    ['a map without the port', nft('tcp dport vmap { 80 : accept, 443 : drop }')],
    [
      'a chain that returns',
      nft('jump web', 'drop', 'chain web { tcp dport 443 return; accept; }'),
    ],
    ['an unknown rule for another port', nft('meta mark 1 tcp dport 25 accept')],
    [
      'only answers',
      nft('tcp flags & (syn | ack) != syn accept; tcp flags ack accept; ct state != new accept'),
    ],
    ['a zone without the port', zones('tcp dport 80 accept')],
    ['one of two firewalls', `${nft('tcp dport 443 accept')}\n${iptables('')}`],
    ['ours beside it', `${nft(nodeRule)}\nnft -f - <<'END'\n${nftRuleset(nodes)}END`],
    [
      'iptables with other ports',
      iptables('-A INPUT -p tcp -m multiport --dports 22,8000:9000 -j ACCEPT'),
    ],
    [
      'iptables with a last reject',
      iptables('-A INPUT -j LOG --log-prefix "in "\n-A INPUT -j REJECT', 'ACCEPT'),
    ],
    ['iptables with a negation', iptables('-A INPUT ! -s 10.0.0.3 -p tcp --syn -j DROP', 'ACCEPT')],
    ['iptables-legacy', iptables('', 'DROP', 'iptables-legacy')],
  ])('is closed: %s', async (_, script) => {
    expect(await verdictAndTruth(script)).toEqual(['closed', '']);
  });

  test.each([
    ['no rules', ''],
    ['ours alone', `nft -f - <<'END'\n${nftRuleset(nodes)}END`],
    ['the ports', nft('tcp dport { http, https, rsync } ct state new counter log accept')],
    ['a set of ports', nft('tcp dport @p accept', 'drop', set('p', 'inet_service', '400-500'))],
    ['an interface', nft('iifname "eth*" meta l4proto { tcp, udp } th dport 443 accept')],
    [
      'a map',
      nft(
        'ct state vmap { invalid : drop, new : jump web }',
        'drop',
        'map m { type inet_service : verdict; elements = { 443 : accept }; }\nchain web { tcp dport vmap @m; }',
      ),
    ],
    [
      'rate limits',
      nft(
        'tcp dport 443 meter m { ip saddr limit rate over 99/second } drop; ct count over 99 drop; tcp dport 443 limit rate 99/second accept',
      ),
    ],
    [
      'checks of flags',
      nft(
        'tcp flags & (fin|syn|rst|ack) != syn ct state new drop; tcp flags & (fin|syn) == fin|syn drop; tcp flags & (fin|syn|rst|ack) == 0 drop; tcp flags syn accept',
      ),
    ],
    [
      'drops that are not understood',
      nft(
        'meta mark 1 drop; fib saddr . iif oif missing drop; ip frag-off & 0x1fff != 0 drop; tcp dport 443 accept',
      ),
    ],
    [
      'a rule against null scans',
      nft('tcp flags & (fin|syn|rst|psh|ack|urg) < fin drop; tcp flags > syn drop', 'accept'),
    ],
    [
      'rules of iptables against scans',
      iptables(
        '-A INPUT -p tcp --tcp-flags ALL NONE -j DROP\n-A INPUT -p tcp --tcp-flags ALL ALL -j DROP',
        'ACCEPT',
      ),
    ],
    ['a flag that is absent', nft('tcp flags ! fin,rst accept')],
    ['a dormant table', nft('', 'drop', 'flags dormant')],
    ['a zone with the port', zones('tcp dport 443 ct state { new, untracked } accept')],
    ['a drop of forwarded packets', 'iptables-nft -P FORWARD DROP'],
    ['a drop of IPv6', 'ip6tables-nft -P INPUT DROP'],
    [
      'iptables with a jump',
      iptables(
        '-A INPUT -p tcp -m state --state NEW -j web\n-A web -p tcp -m multiport --dports 80,443 -j ACCEPT',
      ),
    ],
    [
      'fail2ban',
      iptables('-A INPUT -p tcp -j web\n-A web -s 192.0.2.1 -j REJECT\n-A web -j RETURN', 'ACCEPT'),
    ],
    [
      'iptables-legacy',
      iptables('-A INPUT -p tcp --dport 443 -j ACCEPT', 'DROP', 'iptables-legacy'),
    ],
  ])('is open: %s', async (_, script) => {
    expect(await verdictAndTruth(script)).toEqual(['open', `${stranger}\n${balancer}`]);
  });

  test.each([
    ['for the port', nft(`${nodeRule}; ip saddr ${balancer} tcp dport 443 accept`)],
    ['among the nodes', nft(`ip saddr { 10.0.0.2, ${balancer} } accept`)],
    [
      "of a CDN's networks",
      nft(
        'ip saddr @cdn tcp dport 443 accept',
        'drop',
        set('cdn', 'ipv4_addr', '192.0.2.0/24, 198.51.100.0/24'),
      ),
    ],
    ['of pairs', nft(`ip saddr . tcp dport { ${balancer} . 443, ${stranger} . 22 } accept`)],
    ['by a negation', nft(`tcp dport 443 ip saddr != ${balancer} drop`, 'accept')],
    [
      'by a return',
      nft(
        'jump web; tcp dport 443 accept',
        'drop',
        `chain web { ip saddr ${balancer} return; drop; }`,
      ),
    ],
    ['in a zone', zones(`ip saddr ${balancer} tcp dport 443 accept`)],
    [
      'in iptables',
      iptables(
        `-A INPUT -s 198.51.100.0/24 -g web\n-A web -p tcp -m multiport --dports 443 -j ACCEPT`,
      ),
    ],
  ])('with an allow-list is open: %s', async (_, script) => {
    expect(await verdictAndTruth(script)).toEqual(['open', balancer]);
  });

  test.each([
    ['a mark', nft('meta mark 1 accept')],
    ['an interface without an address', nft('iifname "blue" accept')],
    [
      'a redirect',
      `${zones('')}\niptables-nft -t nat -A PREROUTING -p tcp --dport 8443 -j REDIRECT --to-ports 443`,
    ],
    ['an extension of iptables', iptables('-A INPUT -m mark --mark 1 -j ACCEPT')],
  ])('is unclear: %s', async (_, script) => {
    expect(await verdictAndTruth(script)).toEqual(['unclear', '']);
  });

  const untracked = nft('ct state untracked accept');
  test.each([
    ['a chain without a name', nft('tcp dport 443 jump { accept; }')],
    [
      'notrack',
      nft(
        'ct state untracked accept',
        'drop',
        'chain raw { type filter hook prerouting priority raw; tcp dport 443 notrack; }',
      ),
    ],
    ...['iptables-nft', 'iptables-legacy'].map((program) => [
      `notrack in ${program}`,
      `${untracked}\n${program} -t raw -A PREROUTING -p tcp --dport 443 -j CT --notrack`,
    ]),
    [
      "a bridge that is not Docker's",
      `ip link set eth0 down; ip link set eth0 name br-ex up; ip route add default dev br-ex\n${nft('iifname "br-ex" tcp dport 443 accept')}`,
    ],
    ['some ports of clients', nft('tcp sport 1024-50000 tcp sport != 1024-49999 accept')],
  ])('is not taken for closed while it admits all: %s', async (_, script) => {
    expect(await verdictAndTruth(script)).toEqual(['unclear', `${stranger}\n${balancer}`]);
  });

  test.each<[ClientAccess['state'], string, readonly string[], string]>([
    ['closed', 'both families', ['10.0.0.1', '2001:db8::1'], nft('ip6 saddr fe80::/10 accept')],
    [
      'closed',
      'IPv6 alone',
      ['2001:db8::1'],
      iptables('')
        .replace(/.*(icmp|10\.0).*\n/g, '')
        .replace('iptables', 'ip6tables'),
    ],
    ['closed', 'a unique local address', ['10.0.0.1', 'fd00::1'], iptables('')],
    ['closed-for-ipv4', 'a public IPv6 address', ['10.0.0.1', '2001:db8::1'], iptables('')],
    [
      'open',
      'a balancer over IPv6',
      ['10.0.0.1', 'fd00::1'],
      nft('ip6 saddr fd00::7 tcp dport 443 accept'),
    ],
    ['open', 'rules for IPv4, which it lacks', ['2001:db8::1'], iptables('')],
  ])('is %s with %s', async (state, _, addresses, script) => {
    const firewalls = await load(script, { ...thisServer, addresses: addresses.map(parseIp) });
    expect(clientAccess(firewalls, 443, nodes).state).toBe(state);
  });

  test.each([
    ['unclear', 'iifname "wg0" accept'],
    ['open', 'iifname "wg0" tcp dport 443 accept'],
  ])('with a second interface is %s by %s', async (state, rule) => {
    const firewalls = await load(nft(rule), { ...thisServer, interfaces: ['eth0', 'wg0'] });
    expect(clientAccess(firewalls, 443, nodes)).toMatchObject({ state });
  });

  test('is read by one program, without its block list', async () => {
    await load(nft('ip saddr @bad drop', 'accept', set('bad', 'ipv4_addr', '192.0.2.0/24')));
    expect(calls).toEqual(['nft --json --terse list ruleset']);
  });

  test('of ufw is closed at first, and open with an allow-list or a limit', async () => {
    const root = temporaryDirectory();
    const cache = process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache');
    cpSync(join(cache, 'krillmanager/firewalls/root'), root, { recursive: true });
    const defaults = join(root, 'etc/default/ufw');
    writeFileSync(
      defaults,
      readFileSync(defaults, 'utf8').replace(/^(IPT_(SYSCTL|MODULES))=.*/gm, '$1='),
    );
    const ufw = (words: string) =>
      `PYTHONPATH=${root}/usr/lib/python3/dist-packages /usr/bin/python3 ${root}/usr/sbin/ufw --rootdir=${root} --datadir=${root} ${words}\n`;
    const start = `${root}/lib/ufw/ufw-init --rootdir ${root} --datadir ${root} force-reload\n`;
    const enable = `sed -i s/ENABLED=no/ENABLED=yes/ ${root}/etc/ufw/ufw.conf\n`;
    const closed = ufw('allow 22/tcp') + ufw('allow from 10.0.0.2') + enable + start;
    expect(await verdictAndTruth(closed)).toEqual(['closed', '']);
    const listed = ufw(`allow proto tcp from ${balancer} to any port 80,443`);
    expect(await verdictAndTruth(listed)).toEqual(['open', balancer]);
    expect(clientAccess(await load(''), 873, nodes)).toEqual({
      state: 'closed',
      chains: ['ip filter INPUT'],
    });
    expect(clientAccess(await load(ufw('limit 873/tcp')), 873, nodes).state).toBe('open');
  });

  test.each([
    [['inet filter input'], `${nodeRule}; tcp dport { 80, 443, 873, 9655 } accept`],
    [[], nodeRule],
    [[], `ip saddr { 10.0.0.2, ${balancer} } accept; tcp dport { 80, 443, 873, 9655 } accept`],
  ])('satisfies open-cluster-ports in %j with %s', async (chains, rules) => {
    expect(chainsThatAdmit(await load(nft(rules)), nodes, usualSettings.ports)).toEqual(chains);
  });
});
