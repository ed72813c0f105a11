/** The least settings that are a valid record, with these keys. */
export const storedSettings = <Keys extends object>(keys: Keys) => ({
  release: '1.0.0',
  domains: { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' },
  krill: { mode: 'own', ca: 'ca' },
  tls: { mode: 'private' },
  nodes: [],
  ...keys,
});
