import { expect, test } from '@jest/globals';
import { type Ip, parseIp } from '@krillmanager/core';
import { krillCallsWatch } from './krill-calls.ts';

const peer = parseIp('10.0.0.2');

interface Moment {
  phase?: string;
  suspects?: Ip[];
  accepts?: boolean;
}

async function actsOf(...moments: Moment[]) {
  const acts: string[] = [];
  let moment: Moment = {};
  const reset = async (whose: string) => {
    acts.push(`reset ${whose}`);
    return 2;
  };
  const tick = krillCallsWatch({
    sockets: {
      isAccepting: async () => moment.accepts === true,
      refuseNew: async () => void acts.push('refuse'),
      admitNew: async () => void acts.push('admit'),
      resetOwn: () => reset('own'),
      resetTo: reset,
    },
    readPhase: async () => moment.phase,
    suspects: () => moment.suspects ?? [],
    record: (_name, text) => acts.push(text),
    warn: (line) => acts.push(line),
  });
  for (moment of moments) await tick();
  return acts;
}

const [running, stopping, killed] = [
  { phase: 'running' },
  { phase: 'stopping' },
  { phase: 'killed' },
];
const lost = { suspects: [peer] };

test.each([{}, running])('the port is closed while Krill stops, until %j', async (next) => {
  expect(await actsOf({}, running, stopping, stopping)).toEqual(['refuse']);
  expect(await actsOf(stopping, next)).toEqual(['refuse', 'admit']);
});

test('the sockets of a killed Krill are reset once', async () => {
  expect(await actsOf(running, killed, killed, running)).toEqual([
    'reset own',
    'ended 2 calls to Krill: it was killed, and has not exited',
  ]);
});

test('calls to a lost node end once for each loss', async () => {
  const once = [`reset ${peer}`, `ended 2 calls to Krill: ${peer} is lost or shut out`];
  expect(await actsOf(...Array(9).fill(lost))).toEqual(once);
  expect(await actsOf(lost, lost, lost, {}, lost, lost, lost)).toEqual([...once, ...once]);
});

test('neither a dead agent nor lost packets end a call', async () => {
  const withoutAgent = { ...lost, accepts: true };
  expect(await actsOf(...Array(9).fill(withoutAgent))).toEqual([]);
  expect(await actsOf(lost, lost, withoutAgent, lost, lost, {}, lost)).toEqual([]);
});
