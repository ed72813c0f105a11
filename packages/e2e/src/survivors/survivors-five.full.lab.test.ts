import { Cluster } from '../harness/cluster.ts';
import { survivorLab, testLostChanges, testReturn, testSurvivorBehind } from './survivor-cases.ts';

const cluster = new Cluster({
  dir: '/var/tmp/krillmanager-lab-survivors-five',
  net: '10.37.0',
  net6: 'fd37::',
});
const context = survivorLab(cluster, {
  hosts: ['h1', 'h2', 'h3', 'h4', 'h5'],
  steady: 'h1',
  victim: 'h2',
  absent: 'h5',
  storage: '{ replicas: 5 }',
});

testSurvivorBehind(context);
testLostChanges(context);
testReturn(context);
