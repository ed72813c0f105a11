import { jest } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { isFull } from '@krillmanager/testkit/counts';
import {
  changesToTls,
  clusterOf,
  downgradesTo,
  rollsBackTo,
  upgradesByCommandOf,
  upgradesByHand,
} from './upgrade-steps.ts';

jest.setTimeout(20 * minuteMs);

clusterOf('9a20383', () => {
  upgradesByHand();
  if (!isFull) return;
  downgradesTo('85a6ef85');
  upgradesByCommandOf('85a6ef85');
  changesToTls();
});

clusterOf('85a6ef85', () => upgradesByCommandOf('85a6ef85'));

// Unlike that of the suite `upgrade`, this one has TLS from its beginning.
if (isFull) {
  clusterOf('5c30b340', () => {
    upgradesByCommandOf('5c30b340');
    rollsBackTo('5c30b340');
    upgradesByHand();
  });
  clusterOf('9de533c8', () => upgradesByCommandOf('9de533c8'));
  clusterOf('89c7cb31', () => upgradesByCommandOf('89c7cb31'));
  clusterOf('33609a9a', () => upgradesByCommandOf('33609a9a'));
  clusterOf('d81d9430', () => upgradesByCommandOf('d81d9430'));
}
