import type { Ip } from './ip.ts';

/** The answers for these nodes, without those that are null. */
export async function answersOf<T>(
  nodes: readonly Ip[],
  ask: (ip: Ip) => Promise<T | null>,
): Promise<ReadonlyMap<Ip, T>> {
  const answers = await Promise.all(nodes.map(async (ip) => [ip, await ask(ip)] as const));
  return new Map(answers.flatMap(([ip, answer]) => (answer === null ? [] : [[ip, answer]])));
}

/** The nodes for which the test holds. All are tested at once. */
export async function filterNodes(
  nodes: readonly Ip[],
  test: (ip: Ip) => Promise<boolean>,
): Promise<readonly Ip[]> {
  const holds = await Promise.all(nodes.map((ip) => test(ip)));
  return nodes.filter((_ip, at) => holds[at]);
}
