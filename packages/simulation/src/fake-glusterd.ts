import { familyOf, type Glusterd } from '@krillmanager/core';
import type { FakeMachine } from '@krillmanager/testkit/fakes/fake-cluster';
import { type PoolWorld, uuidOf } from '@krillmanager/testkit/fakes/pool-world';

/** The glusterd of one simulated server. */
export function fakeGlusterd(machine: FakeMachine, pools: PoolWorld): Glusterd {
  const { ip, host } = machine;
  const { tls } = host;
  return {
    family: async () => familyOf(ip),
    setAddressFamily: async () => undefined,
    tls: async () => (tls.isOn ? 'on' : 'off'),
    setTls: async (isOn) => {
      tls.isOn = isOn;
    },
    useTlsFiles: async (identity, trusted) => {
      tls.paths = { identity, trusted };
    },
    uuid: async () => uuidOf(ip),
    opVersion: async () => 100_000,
    isPooled: async () => (await machine.pool.peers()).length > 0,
    volumes: async () => [...pools.poolOf(ip).volumes.keys()],
    assumeIdentity: async (self, pool) => pools.assumeIdentity(self, pool),
    forgetPool: async () => pools.forget(ip),
    hasFailed: async () => false,
    restart: async () => undefined,
    hasDamagedPeers: async () => false,
    writePeers: async () => undefined,
  };
}
