import { jest } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { lastRelease } from './earlier-releases.ts';
import {
  appliesDefaults,
  clusterOf,
  getsOldestDefaults,
  hasTodaysDefaults,
  keepsOldestDefaults,
  rollsBackTo,
  upgradesByCommandOf,
  upgradesByHand,
} from './upgrade-steps.ts';

jest.setTimeout(20 * minuteMs);

// It begins without TLS, so that one cluster shows an upgrade without it and one with it.
clusterOf(
  lastRelease,
  () => {
    getsOldestDefaults();
    upgradesByCommandOf(lastRelease);
    keepsOldestDefaults();
    appliesDefaults();
    hasTodaysDefaults();
    rollsBackTo(lastRelease);
    hasTodaysDefaults();
    upgradesByHand();
  },
  'storage: { tls: false }\n',
);
