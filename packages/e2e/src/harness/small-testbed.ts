const [cas, roas] = [2, 5];

/** A test bed that Krill creates in a few seconds, for suites that do not test size. */
export const smallTestbed = {
  cas,
  roas,
  configuration: `domains: { krill: krill.lab, rrdp: rrdp.lab, rsync: rsync.lab }
krill: { mode: testbed, cas: ${cas}, roas: ${roas} }
tls: { mode: private }
`,
} as const;
