/** What a server is. One that is in no cluster yet counts as a member. */
export type Role = 'member' | 'mirror';

export const membersOnly: readonly Role[] = ['member'];
export const mirrorsOnly: readonly Role[] = ['mirror'];
export const allRoles: readonly Role[] = ['member', 'mirror'];

/** The role that settings give to their servers. */
export const roleOf = (settings: { readonly publication?: object }): Role =>
  settings.publication === undefined ? 'member' : 'mirror';
