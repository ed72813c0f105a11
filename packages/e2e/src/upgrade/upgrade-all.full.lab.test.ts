import { jest } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { isFull } from '@krillmanager/testkit/counts';
import type { EarlierRelease } from './earlier-releases.ts';
import {
  appliesDefaults,
  clusterOf,
  downgradesTo,
  rollsBackTo,
  upgradesByCommandOf,
  upgradesByHand,
} from './upgrade-steps.ts';

jest.setTimeout(20 * minuteMs);

clusterOf('9a20383', () => {
  upgradesByHand();
  if (isFull) {
    downgradesTo('85a6ef85');
    upgradesByCommandOf('85a6ef85');
  }
  appliesDefaults();
});

function comesToTodaysDefaults(commit: EarlierRelease): void {
  clusterOf(commit, () => {
    upgradesByCommandOf(commit);
    appliesDefaults();
  });
}

comesToTodaysDefaults('85a6ef85');

// Unlike that of the suite `upgrade`, this one has TLS from its beginning.
if (isFull) {
  clusterOf('5c30b340', () => {
    upgradesByCommandOf('5c30b340');
    rollsBackTo('5c30b340');
    upgradesByHand();
    appliesDefaults();
  });
  comesToTodaysDefaults('9de533c8');
  comesToTodaysDefaults('89c7cb31');
  comesToTodaysDefaults('33609a9a');
  comesToTodaysDefaults('d81d9430');
  // It has today's defaults from its beginning.
  clusterOf('5705f6f5', () => upgradesByCommandOf('5705f6f5'));
}
