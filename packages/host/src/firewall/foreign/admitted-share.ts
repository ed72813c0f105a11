/*
 * Follows a packet through an nftables chain, as the kernel does. The packet may stand for all clients at once, so the
 * result is a share of them: `none`, `unclear`, `somewhere` (on some interfaces or addresses), `some` or `all`, in
 * rising order. `least` combines shares as AND, and `most` as OR.
 * Invariant: the result is `none` only if every path ends in a drop. So a rule that is not understood never drops, and
 * if it may accept, the result is at least `unclear`.
 */
import {
  elementsOf,
  isCondition,
  least,
  matchStatement,
  most,
  type Packet,
  type Share,
} from './match-packet.ts';
import { type InputChain, type JsonObject, listOf, objectOf, type Rule } from './rules.ts';

/** To whom this chain admits the packet. */
export function admittedShare(chain: InputChain, packet: Packet): Share {
  // A chain for the other IP family never sees the packet.
  if (chain.family === (packet.family === 'ipv4' ? 'ip6' : 'ip')) return 'all';
  const share = followChain(chain, packet);
  if (share !== 'none' || !chain.hasNotrack) return share;
  // The rules before routing are not read, so it is not known which packets they leave untracked.
  return least('unclear', followChain(chain, { ...packet, isUntracked: true }));
}

function followChain(chain: InputChain, packet: Packet): Share {
  let accepted: Share = 'none';

  /** @returns who leaves the chain without a verdict */
  const follow = (name: string, entering: Share): Share => {
    let remaining = entering;
    let returned: Share = 'none';
    for (const rule of (chain.chains.get(name) ?? []).flatMap((each) => expandMap(each, chain))) {
      const { verdict, target, share } = judgeRule(rule, packet, chain);
      const matching = least(remaining, share);
      if (matching === 'none') continue;
      if (verdict === 'accept') accepted = most([accepted, matching]);
      if (verdict === 'return') returned = most([returned, matching]);
      if (verdict === 'goto') returned = most([returned, follow(target, matching)]);
      const continuing = verdict === 'jump' ? follow(target, matching) : 'none';
      if (share === 'all') remaining = continuing;
    }
    return most([returned, remaining]);
  };

  const undecided = follow(chain.name, 'all');
  return chain.policy === 'drop' ? accepted : most([accepted, undecided]);
}

const verdicts = ['accept', 'drop', 'reject', 'return', 'jump', 'goto', 'continue'];
/**
 * True for a verdict, and for all that may hide one: another program, an extension of iptables, or an
 * unknown statement. nft has no JSON for some, such as a jump to a chain without a name.
 */
const mayDecide = (statement: JsonObject): boolean =>
  !isCondition(statement) || objectOf(statement['xt'])['type'] === 'target';

function judgeRule(rule: Rule, packet: Packet, chain: InputChain) {
  const verdictIndex = rule.findIndex(mayDecide);
  const verdictStatement = rule[verdictIndex] ?? { continue: null };
  const [verdict = 'unknown', details] = Object.entries(verdictStatement)[0] ?? [];
  const target = String(objectOf(details)['target']);
  if (verdict === 'continue') return { verdict, target, share: 'none' as Share };
  const conditions = rule.slice(0, verdictIndex);
  const share = least(...conditions.map((each) => matchStatement(each, packet, chain)));
  if (!verdicts.includes(verdict))
    return { verdict: 'accept', target, share: least(share, 'unclear') };
  if (share !== 'somewhere') return { verdict, target, share };
  // A rule that trusts a whole interface is as likely for a VPN as for a balancer.
  const isBlanket = verdict === 'accept' && !/"(dport|saddr)"/.test(JSON.stringify(conditions));
  return { verdict, target, share: (isBlanket ? 'unclear' : 'some') as Share };
}

/** Turns a verdict map into one rule per element. An unread map becomes `queue`, whose verdict is unknown. */
function expandMap(rule: Rule, chain: InputChain): readonly Rule[] {
  const at = rule.findIndex((statement) => 'vmap' in statement);
  if (at < 0) return [rule];
  const { key: left = null, data } = objectOf(rule[at]?.['vmap']);
  const conditions = rule.slice(0, at);
  return (
    elementsOf(data, chain)?.map((element) => {
      const [right = null, verdict] = listOf(element);
      return [...conditions, { match: { op: '==', left, right } }, objectOf(verdict)];
    }) ?? [[...conditions, { queue: null }]]
  );
}
