import { runProgram } from '@krillmanager/testkit/run-program';

export interface Answer {
  readonly status: number;
  /** By name in lower case. The values of a repeated header are joined by commas. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  /** e.g. "2" */
  readonly version: string;
}

export interface Asked {
  /** The address to which the URI's name resolves. IPv6 in brackets. */
  readonly ip: string;
  /** PEM file with the trusted authorities. */
  readonly authority?: string;
  readonly curl?: readonly string[];
}

const timeoutMs = 60_000;

/**
 * Sends a request with curl, which is not our own client. @throws Error with curl's message if it
 * gets no answer.
 */
export async function fetched(uri: string, { ip, authority, curl = [] }: Asked): Promise<Answer> {
  const { hostname, protocol, port } = new URL(uri);
  const at = `${hostname}:${port || (protocol === 'https:' ? 443 : 80)}:${ip}`;
  const argv = [
    '--silent',
    '--show-error',
    '--include',
    '--path-as-is',
    '--max-time',
    '30',
    '--resolve',
    at,
    ...(authority === undefined ? [] : ['--cacert', authority]),
    ...curl,
    uri,
  ];
  const { code, stdout, stderr } = await runProgram('curl', argv, { env: process.env, timeoutMs });
  if (code !== 0) throw new Error(`curl ${uri} at ${ip}: ${code} ${stderr}`);
  return parsed(stdout);
}

function parsed(text: string): Answer {
  const end = text.indexOf('\r\n\r\n');
  const [first = '', ...lines] = text.slice(0, end).split('\r\n');
  const [, version = '', status = ''] = /^HTTP\/(\S+) (\d+)/.exec(first) ?? [];
  // Skips an interim answer before the real one.
  if (status.startsWith('1')) return parsed(text.slice(end + 4));
  const headers: Record<string, string> = {};
  for (const line of lines) {
    const colon = line.indexOf(':');
    const name = line.slice(0, colon).toLowerCase();
    const value = line.slice(colon + 1).trim();
    headers[name] = headers[name] === undefined ? value : `${headers[name]}, ${value}`;
  }
  return { status: Number(status), version, headers, body: text.slice(end + 4) };
}
