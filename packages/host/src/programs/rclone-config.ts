// Reads a remote as rclone does: its options, and the remotes in which it stores its files.
import { posix } from 'node:path';
import { UserError } from '@krillmanager/core';
import { below, rclone } from './rclone.ts';
import { unknownRemoteAdvice } from './rclone-advice.ts';

export type Options = Readonly<Record<string, string | undefined>>;

/** The sections of rclone.conf. They have secrets, so no message quotes a whole value. */
export type Sections = Readonly<Record<string, Options>>;

/** @throws UserError if rclone is missing, or cannot read its configuration */
export const readSections = async (): Promise<Sections> =>
  JSON.parse(await rclone(['config', 'dump']));

interface Remote {
  /** Of its section. Null for a local path, and for the form :TYPE:PATH. */
  readonly name: string | null;
  readonly path: string;
  readonly options: Options;
  /** The remotes to which it may write that path. A store has none. */
  readonly targets: readonly string[];
}

const maxDepth = 20;

/**
 * @param depth how many remotes lead here
 * @throws UserError if rclone does not know it, or if it wraps itself
 */
export function parseRemote(remote: string, sections: Sections, depth: number): Remote {
  const { name, parameters = '', path = remote } = remoteForm.exec(remote)?.groups ?? {};
  if (name === undefined) return { name: null, path, options: { type: 'local' }, targets: [] };
  if (depth > maxDepth)
    throw new UserError(`the remote "${name}" wraps itself`, { hint: 'correct rclone.conf' });
  const hasSection = !name.startsWith(':');
  const section = hasSection ? sections[name] : { type: name.slice(1) };
  const inlineOptions = [...parameters.matchAll(parameter)].map(([, key, value = 'true']) => [
    key,
    unquote(value),
  ]);
  const overrides = { ...variablesOf(`CONFIG_${name}`), ...Object.fromEntries(inlineOptions) };
  const { type } = { ...section, ...overrides } as Options;
  if (type === undefined)
    throw new UserError(`rclone has no remote "${name}" on this node`, {
      hint: unknownRemoteAdvice,
    });
  const options: Options = { ...section, ...variablesOf(type), ...overrides, type };
  return { name: hasSection ? name : null, path, options, targets: targetsOf(options, path) };
}

/** The options that the environment sets, for one remote or for all of a type. */
function variablesOf(owner: string): Options {
  const prefix = `RCLONE_${owner.toUpperCase()}_`;
  return Object.fromEntries(
    Object.entries(process.env)
      .filter(([key]) => key.startsWith(prefix))
      .map(([key, value]) => [key.slice(prefix.length).toLowerCase(), value]),
  );
}

/** Each of these stores its data in the remote that its option `remote` names. */
const wrappers = ['alias', 'archive', 'cache', 'chunker', 'compress', 'hasher'];

function targetsOf({ type = '', remote = '', upstreams = '' }: Options, path: string): string[] {
  // Below a crypt remote, the path is encrypted, so its names lead to no other mount or upstream.
  if (type === 'crypt') return [remote];
  if (wrappers.includes(type)) return [joinRemote(remote, path)];
  const all = (upstreams.match(/"(?:[^"]|"")*"|\S+/g) ?? []).map(unquote);
  if (type === 'union') {
    // A union writes no new file to an upstream marked ":ro" (read only) or ":nc" (no create).
    const writable = all.filter((each) => !/:(?:ro|nc)$/.test(each));
    return writable.map((each) => joinRemote(each.replace(/:writeback$/, ''), path));
  }
  if (type !== 'combine') return [];
  // A combine has upstreams "DIRECTORY=REMOTE". The path's first directory selects one of them.
  const [first, ...rest] = posix.resolve('/', path).split('/').filter(Boolean);
  const chosen = all.filter((each) => first === undefined || each.startsWith(`${first}=`));
  return chosen.map((each) => joinRemote(each.slice(each.indexOf('=') + 1), rest.join('/')));
}

const joinRemote = (target: string, path: string): string =>
  path === '' ? target : below(target, path);

const parameter = /,(\w+)(?:=("(?:[^"]|"")*"|'(?:[^']|'')*'|[^,:]*))?/g;
/** NAME:PATH or :TYPE:PATH, with parameters before the last colon. All else is a local path. */
const remoteForm = new RegExp(
  `^(?<name>:?[^/\\\\:,]+)(?<parameters>(?:${parameter.source})*):(?<path>.*)$`,
);

const unquote = (text: string): string =>
  /^(["']).*\1$/.test(text)
    ? text.slice(1, -1).replaceAll(`${text[0]}${text[0]}`, `${text[0]}`)
    : text;
