/** The least that looks like data of Krill 0.16, for tests. */

export const session = '88044fa0-fc5a-4c80-838e-e6edc89a3be9';

export const repository = (objects: object, rrdp = 'r.test', rsync = 's.test') => ({
  revision: 0,
  rrdp: {
    rrdp_base_uri: `https://${rrdp}/rrdp/`,
    session,
    snapshot: { publishers_current_objects: { ca: objects } },
  },
  rsync: { base_uri: `rsync://${rsync}/repo/` },
});

export const revision = {
  number: 7,
  this_update: '2026-12-01T00:00:00Z',
  next_update: '2026-12-02T00:00:00Z',
};

/** A file below ca_objects. */
export const caObjects = (number = revision.number) => ({
  classes: {
    0: { keys: { type: 'current', current_set: { revision: { ...revision, number } } } },
  },
});

export const data = {
  'cas/ca/command-0.json': {},
  'ca_objects/ca.json': caObjects(),
  'pubd_objects/0/snapshot.json': repository({ a: '', b: '' }),
  'ta_signer/ta/command-1.json': { objects: { revision } },
  'properties/main/snapshot.json': { krill_version: '0.16.1' },
};
