// With the patch `authors`, Krill stores two headers of a request as further lines of a command's actor.

export interface Annotation {
  /** The person behind a shared token. Krill takes it only from an administrator. */
  readonly author?: string | undefined;
  readonly message?: string | undefined;
}

/** In characters. Krill cuts off the rest. */
export const maxAnnotationLength = 500;

const encode = (text: string): string => encodeURIComponent(text.toWellFormed());

export const annotationHeaders = ({ author, message }: Annotation) => ({
  ...(author && { 'krill-author': encode(author) }),
  ...(message && { 'krill-message': encode(message) }),
});

export interface Actor {
  /** The user as Krill knows it, such as "admin-token". It is "krill" for Krill's own commands. */
  readonly login: string;
  /** Null if no record names one. */
  readonly author: string | null;
  readonly message: string | null;
}

/** These name no person. "master-token" is an earlier Krill's name for the admin token. */
const sharedLogins = new Set(['admin-token', 'master-token']);

export function parseActor(actor: string): Actor {
  const [first = '', ...lines] = actor.split('\n');
  const login = first.replace(/^user:/, '');
  const valueAfter = (key: string): string | null =>
    lines.find((line) => line.startsWith(key))?.slice(key.length) || null;
  const isPersonal = login !== first && !sharedLogins.has(login);
  return {
    login,
    author: valueAfter('author: ') ?? (isPersonal ? login : null),
    message: valueAfter('message: '),
  };
}
