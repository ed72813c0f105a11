import { jest } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import {
  appliesDefaults,
  getsOldestDefaults,
  hasLoggedInUser,
  hasTodaysDefaults,
  keepsLogin,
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
  hasLoggedInUser();
  upgradesByCommand();
  keepsLogin();
  keepsOldestDefaults();
  appliesDefaults();
  hasTodaysDefaults();
  rollsBack();
  keepsLogin();
  hasTodaysDefaults();
  upgradesByHand();
});
