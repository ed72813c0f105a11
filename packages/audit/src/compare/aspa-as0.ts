/**
 * Detects an ASPA that lists AS0 together with other providers. AS0 means "no provider", so the
 * ASPA profile forbids that. Krill signs such an object anyway, and some validators pass it on. A
 * router must answer it with an error, which ends its RTR session.
 * @param payload a ROA, router key or ASPA as text. Providers are sorted: "AS64496 => AS0, AS64497"
 * @returns the problem with its remedy, or null
 */
export function findAs0BesideProviders(payload: string, ca: string) {
  const customer = /^(AS\d+) => AS0, /.exec(payload)?.[1];
  if (customer === undefined) return null;
  const remedy = `krillc aspas update --ca ${ca} --customer ${customer} --remove AS0`;
  const why = `it has AS0 beside other providers, so routers may drop their RTR session. Run "${remedy}"`;
  return { reason: 'as0', why } as const;
}
