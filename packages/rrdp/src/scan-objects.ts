import { objectMaxBytes } from './limits.ts';
import { exactAttributes, parseHash, parseRoot, type Version } from './rrdp-root.ts';
import { isBlank, type RrdpHandler } from './rrdp-scanner.ts';
import { refuse, SourceError } from './source-error.ts';
import { parseRsyncUri, type RsyncUri, RsyncUris, showUri } from './uri.ts';

export interface ObjectSink {
  /**
   * @param content valid only during the call.
   * @param replaces hash of the object that this one replaces; undefined in a snapshot.
   */
  publish(uri: RsyncUri, content: Buffer, replaces: string | undefined): void;
  withdraw(uri: RsyncUri, hash: string): void;
}

export const ignoreObjects: ObjectSink = { publish: () => {}, withdraw: () => {} };

/**
 * Reads the objects of a snapshot or delta (RFC 8182, 3.5.2 and 3.5.3) into `sink`, one at a time. The
 * session and serial must match the notification.
 *
 * @param skip gets the errors of single objects: a bad URI, too large a size, or a path that is taken.
 * Without it they are thrown.
 */
export function objectHandler(
  kind: 'snapshot' | 'delta',
  what: string,
  expectedVersion: Version,
  sink: ObjectSink,
  skip?: RrdpHandler['skip'],
): RrdpHandler {
  const scratch = new Scratch();
  const uris = new RsyncUris();
  const publish = (text: string, body: Buffer, replaces?: string) => {
    const base64 = body.toString('latin1');
    const content =
      strictBase64(base64, scratch) ?? strictBase64(base64.replace(whiteSpace, ''), scratch);
    if (!content) throw refuse(`${what}: the content of ${showUri(text)} is not base64`);
    try {
      if (content.length > objectMaxBytes) {
        throw refuse(`${what}: ${showUri(text)} is larger than ${objectMaxBytes} bytes`);
      }
      sink.publish(uris.parse(text), content, replaces);
    } catch (error) {
      if (!skip || !(error instanceof SourceError)) throw error;
      skip(error);
    }
  };
  return {
    root(name, attributes) {
      const { session, serial } = parseRoot(what, kind, name, attributes);
      if (session !== expectedVersion.session || serial !== expectedVersion.serial) {
        throw refuse(
          `${what}: is of session ${session} serial ${serial}, promised were ${expectedVersion.session} and ${expectedVersion.serial}`,
        );
      }
    },
    element(name, attributes, body) {
      const isWithdrawal = name === 'withdraw' && kind === 'delta';
      if (name !== 'publish' && !isWithdrawal) throw refuse(`${what}: unknown element <${name}>`);
      const hasHash = isWithdrawal || (kind === 'delta' && attributes.has('hash'));
      const names = hasHash ? ['uri', 'hash'] : ['uri'];
      const [text = '', hash = ''] = exactAttributes(`${what}: ${name}`, attributes, ...names);
      if (!isWithdrawal) publish(text, body, hasHash ? parseHash(what, hash) : undefined);
      else if (isBlank(body)) sink.withdraw(parseRsyncUri(text), parseHash(what, hash));
      else throw refuse(`${what}: text in the withdrawal of ${showUri(text)}`);
    },
    publish,
    skip,
  };
}

/** Some XML writers escape carriage returns. */
const whiteSpace = /(?:[ \t\r\n]|&#(?:13|x[dD]);)+/g;

/**
 * Node's decoder skips invalid characters, so the size of the result shows whether there were any.
 * A regular expression takes ten times longer. The decoder also accepts the URL alphabet, so that
 * is excluded first.
 */
function strictBase64(text: string, scratch: Scratch): Buffer | undefined {
  if (text.length % 4 !== 0 || text.includes('-') || text.includes('_')) return undefined;
  const padding = text.endsWith('==') ? 2 : text.endsWith('=') ? 1 : 0;
  const size = (text.length / 4) * 3 - padding;
  const space = scratch.ofSize(size);
  return space.write(text, 'base64') === size && decodesNoMore(text, padding) ? space : undefined;
}

/** The buffer is only as large as the expected result, so padding must be at the end. */
const decodesNoMore = (text: string, padding: number): boolean =>
  padding === 0 || text.indexOf('=') === text.length - padding;

/** One buffer for all objects of a file, which are read one at a time. */
class Scratch {
  #buffer = Buffer.alloc(64 * 1024);

  ofSize(size: number): Buffer {
    if (size > this.#buffer.length) this.#buffer = Buffer.alloc(Math.ceil(size * 1.5));
    return this.#buffer.subarray(0, size);
  }
}
