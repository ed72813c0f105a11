/** Translates iptables-save to nft's JSON. nft itself hides the options of extensions, and all of iptables-legacy. */
import type { InputChain, Json, JsonObject, Rule } from './rules.ts';

/** @param text the table "filter" */
export function iptablesChains(
  text: string,
  family: string,
): Pick<InputChain, 'policy' | 'chains'> {
  const chains = new Map<string, Rule[]>();
  for (const [, name = ''] of text.matchAll(/^:(\S+)/gm)) chains.set(name, []);
  for (const [, name = '', options = ''] of text.matchAll(/^-A (\S+)(.*)/gm)) {
    const unquoted = options.replaceAll(/"(?:\\.|[^"\\])*"/g, 'text');
    // Each match is an optional "!", an option and its arguments, such as "! --dport 443".
    const statements = [...unquoted.matchAll(/ (! )?(-\S+)((?: [^\s!-]\S*)*)/g)].flatMap(
      ([, not, option = '', words = '']) =>
        translate(
          { option, words: words.trim().split(' '), op: not ? '!=' : '==' },
          family,
          chains,
        ),
    );
    chains.get(name)?.push(statements);
  }
  return { policy: /^:INPUT DROP/m.test(text) ? 'drop' : 'accept', chains };
}

interface Option {
  readonly option: string;
  readonly words: readonly string[];
  readonly op: '==' | '!=';
}

const targets: Readonly<Record<string, JsonObject>> = {
  ACCEPT: { accept: null },
  DROP: { drop: null },
  REJECT: { drop: null },
  RETURN: { return: null },
  QUEUE: { queue: null },
  NFQUEUE: { queue: null },
  SYNPROXY: { synproxy: null },
};

const rateLimits = ['limit', 'hashlimit', 'connlimit', 'recent'];
/** Options to ignore: they select no packet, or configure a rate limit. A target's options follow its verdict. */
const idleOption =
  /^--(comment|(hash|conn)?limit.*|set|update|rcheck|seconds|hitcount|name|mask|rsource)$/;
/** `-m` with one of these modules matches nothing by itself: only the options after it do. */
const plainModules = [
  'tcp',
  'udp',
  'multiport',
  'conntrack',
  'state',
  'comment',
  'addrtype',
  'set',
  'iprange',
  'pkttype',
];

function translate(
  { option, words, op }: Option,
  family: string,
  chains: ReadonlyMap<string, unknown>,
): readonly JsonObject[] {
  const [word = '', second = ''] = words;
  const values = word.toLowerCase().split(',');
  const match = (left: Json, right: Json = values) => [{ match: { op, left, right } }];
  const payload = (protocol: string, field: string) => ({ payload: { protocol, field } });
  const ports = () =>
    values.map((each) => ({ range: [each.split(':')[0], each.split(':').at(-1)].map(Number) }));
  const flags = (mask: string, set: string) =>
    match(
      { '&': [payload('tcp', 'flags'), mask.toLowerCase().split(',')] },
      set.toLowerCase().split(','),
    );
  switch (option) {
    case '-j':
      return [
        chains.has(word) ? { jump: { target: word } } : (targets[word] ?? { continue: null }),
      ];
    case '-g':
      return [{ goto: { target: word } }];
    case '-m':
      if (rateLimits.includes(word)) return [{ limit: null }];
      return plainModules.includes(word) ? [] : [{ unclear: word }];
    case '-s':
    case '--src-range':
      return match(payload(family, 'saddr'));
    case '-d':
    case '--dst-range':
      return match(payload(family, 'daddr'));
    case '-p':
      return match({ meta: { key: 'l4proto' } });
    case '-i':
      return match({ meta: { key: 'iifname' } }, word.replace(/\+$/, '*'));
    case '--dport':
    case '--dports':
      return match(payload('th', 'dport'), ports());
    case '--sport':
    case '--sports':
      return match(payload('th', 'sport'), ports());
    case '--state':
    case '--ctstate':
      return /NAT/.test(word) ? [{ unclear: word }] : match({ ct: { key: 'state' } });
    case '--dst-type':
      return match({ fib: { flags: ['daddr'], result: 'type' } });
    case '--pkt-type':
      return match({ meta: { key: 'pkttype' } }, word === 'unicast' ? 'host' : word);
    case '--tcp-flags':
      return flags(word, second);
    case '--match-set':
      return [{ ipset: word }];
    default:
      return idleOption.test(option) ? [] : [{ unclear: option }];
  }
}
