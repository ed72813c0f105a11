import { randomBytes } from 'node:crypto';
import { bracketed, type Ip, messageOf } from '@krillmanager/core';
import { askHttp } from '@krillmanager/host';

const timeoutMs = 3000;

interface ChallengeCheck {
  /** Nodes whose NGINX answers, but not as the ACME server expects. */
  readonly wrong: readonly string[];
  /** Nodes whose port 80 does not answer. */
  readonly silent: readonly string[];
}

interface ChallengeTargets {
  readonly nodes: readonly Ip[];
  readonly port: number;
  readonly names: readonly string[];
  readonly thumbprint: string;
}

/** Sends an http-01 challenge with a random token to each node, for each domain name, as an ACME server would. */
export async function checkChallenges({
  nodes,
  port,
  names,
  thumbprint,
}: ChallengeTargets): Promise<ChallengeCheck> {
  const token = randomBytes(16).toString('base64url');
  const results = await Promise.all(
    nodes.map(async (ip) => {
      const answers = await Promise.all(
        names.map((name) => askChallenge(ip, port, name, token).catch(messageOf)),
      );
      const silentIndex = answers.findIndex((answer) => typeof answer === 'string');
      if (silentIndex >= 0)
        return { silent: `${ip} does not answer on port ${port} (${answers[silentIndex]})` };
      const failingName = names.find((_, index) => {
        const answer = answers[index] as Awaited<ReturnType<typeof askChallenge>>;
        return answer.status !== 200 || answer.text.trim() !== `${token}.${thumbprint}`;
      });
      return failingName === undefined
        ? {}
        : { wrong: `${ip} does not answer challenges for ${failingName} yet` };
    }),
  );
  return {
    wrong: results.flatMap(({ wrong = [] }) => wrong),
    silent: results.flatMap(({ silent = [] }) => silent),
  };
}

async function askChallenge(ip: Ip, port: number, name: string, token: string) {
  const url = `http://${bracketed(ip)}:${port}/.well-known/acme-challenge/${token}`;
  const headers = { host: name, 'user-agent': 'krillmanager-agent' };
  const { status, body } = await askHttp(url, { headers, timeoutMs });
  return { status, text: body.toString('latin1') };
}
