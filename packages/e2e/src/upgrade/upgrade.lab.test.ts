import { jest } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import {
  appliesDefaults,
  getsOldestDefaults,
  hasTodaysDefaults,
  keepsOldestDefaults,
  previousCluster,
  rollsBack,
  upgradesByCommand,
  upgradesByHand,
} from './upgrade-steps.ts';

jest.setTimeout(20 * minuteMs);

// It begins without TLS, so that one cluster shows an upgrade without it and one with it.
previousCluster('storage: { tls: false }\n', () => {
  getsOldestDefaults();
  upgradesByCommand();
  keepsOldestDefaults();
  appliesDefaults();
  hasTodaysDefaults();
  rollsBack();
  hasTodaysDefaults();
  upgradesByHand();
});
