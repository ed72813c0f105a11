import { Cluster } from '../harness/cluster.ts';
import { survivorLab, testLostChanges, testReturn, testSurvivorBehind } from './survivor-cases.ts';

const cluster = new Cluster({
  dir: '/var/tmp/krillmanager-lab-survivors-arbiter',
  net: '10.38.0',
  net6: 'fd38::',
});
const context = survivorLab(cluster, {
  hosts: ['h1', 'h2', 'h3'],
  steady: 'h1',
  victim: 'h3',
  absent: 'h2',
  storage: `{ arbiter: ${cluster.ip('h3')} }`,
});

testSurvivorBehind(context);
testLostChanges(context);
testReturn(context);
