/**
 * AS0 says "no provider", so the ASPA profile forbids it beside others. Krill signs such an object, and
 * some validators pass it on. A router must answer that with an error, which ends its RTR session.
 * @param payload of any kind, as payload-text.ts writes it: with sorted providers
 * @returns null if it is no such ASPA
 */
export function findAs0BesideProviders(payload: string, ca: string) {
  const customer = /^(AS\d+) => AS0, /.exec(payload)?.[1];
  if (customer === undefined) return null;
  const remedy = `krillc aspas update --ca ${ca} --customer ${customer} --remove AS0`;
  const why = `it has AS0 beside other providers, so routers may drop their RTR session. Run "${remedy}"`;
  return { reason: 'as0', why } as const;
}
