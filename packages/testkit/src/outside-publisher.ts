import { generateKeyPairSync, hash, type KeyObject, sign } from 'node:crypto';
import { request as http } from 'node:http';
import { request as https, type RequestOptions } from 'node:https';
import { buffer } from 'node:stream/consumers';

/** Paths below the publisher's directory that Krill accepts and a validator refuses, with a size. */
export const refusedObjects = {
  large: ['0/large.roa', 9_000_000],
  tiny: ['0/tiny.roa', 20],
  hidden: ['0/.partial/a.roa', 2000],
  longName: [`0/${'n'.repeat(252)}.roa`, 2000],
  longUri: [`${`${'d'.repeat(200)}/`.repeat(11)}a.roa`, 2000],
  directory: ['0/directory/', 2000],
} as const;

const publicationSpace = 'http://www.hactrn.net/uris/rpki/publication-spec/';

/** The socket of a Krill whose administrator this user is, or HTTPS options with its token. */
type KrillEndpoint = string | RequestOptions;

/** A customer's CA that is no Krill. It speaks RFC 8181, and publishes whatever it is told. */
export class OutsidePublisher {
  readonly handle: string;
  /** Its rsync directory, with a slash at the end. */
  readonly base: string;
  readonly #krill: KrillEndpoint;

  private constructor(krill: KrillEndpoint, handle: string, base: string) {
    this.#krill = krill;
    this.handle = handle;
    this.base = base;
  }

  /** Adds a publisher to a Krill. */
  static async add(krill: KrillEndpoint, handle: string): Promise<OutsidePublisher> {
    const body = { id_cert: idCertificate(), publisher_handle: handle };
    const json = Buffer.from(JSON.stringify({ ...body, tag: null }));
    const answer = await post(krill, '/api/v1/pubd/publishers', 'application/json', json);
    return new OutsidePublisher(krill, handle, JSON.parse(String(answer)).repo_info.sia_base);
  }

  /** The same publisher, at another endpoint of its Krill. */
  through(krill: KrillEndpoint): OutsidePublisher {
    return new OutsidePublisher(krill, this.handle, this.base);
  }

  /** The SHA-256 of each of its objects, by URI. */
  async list(): Promise<Map<string, string>> {
    const listed = (await this.#ask('<list/>')).matchAll(/uri="([^"]*)" hash="([^"]*)"/g);
    return new Map([...listed].map(([, uri = '', sum = '']) => [uri, sum]));
  }

  /**
   * Publishes or replaces objects, in one message.
   * @param objects by path or by whole URI: the content, a number of bytes, or null to withdraw it
   */
  async publish(objects: Readonly<Record<string, Buffer | number | null>>): Promise<void> {
    const current = await this.list();
    const elements = Object.entries(objects).map(([path, content]) => {
      const uri = path.includes('://') ? path : this.base + path;
      const replaced = current.has(uri) ? ` hash="${current.get(uri)}"` : '';
      const attributes = `tag="t" uri="${uri.replaceAll('&', '&amp;')}"${replaced}`;
      if (content === null) return `<withdraw ${attributes}/>`;
      const bytes = typeof content === 'number' ? Buffer.alloc(content, path) : content;
      return `<publish ${attributes}>${bytes.toString('base64')}</publish>`;
    });
    const reply = await this.#ask(elements.join(''));
    if (!reply.includes('<success')) throw new Error(`Krill refuses to publish: ${reply}`);
  }

  /** Publishes an object for which a validator refuses the whole repository. @returns its URI */
  async misbehave(kind: keyof typeof refusedObjects): Promise<string> {
    const [path, bytes] = refusedObjects[kind];
    await this.publish({ [path]: bytes });
    return this.base + path;
  }

  async #ask(elements: string): Promise<string> {
    const path = `/rfc8181/${encodeURIComponent(this.handle)}/`;
    const message = signedMessage(queryOf(elements));
    const reply = await post(this.#krill, path, 'application/rpki-publication', message);
    return reply.toString('latin1', reply.indexOf('<msg'), reply.lastIndexOf('</msg>'));
  }
}

function post(krill: KrillEndpoint, path: string, type: string, body: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const options: RequestOptions = typeof krill === 'string' ? { socketPath: krill } : krill;
    const request = options.socketPath === undefined ? https : http;
    const headers = { ...options.headers, 'content-type': type, 'content-length': body.length };
    const asked = request({ ...options, path, method: 'POST', headers, agent: false }, (answer) => {
      buffer(answer).then((bytes) => {
        if (answer.statusCode === 200) resolve(bytes);
        else reject(new Error(`Krill answers ${answer.statusCode} to ${path}: ${bytes}`));
      }, reject);
    });
    asked.on('error', reject).end(body);
  });
}

function element(tag: number, ...parts: readonly Buffer[]): Buffer {
  const size = parts.reduce((sum, { length }) => sum + length, 0);
  const digits: number[] = [];
  for (let rest = size; rest > 0; rest >>>= 8) digits.unshift(rest & 255);
  const length = size < 128 ? [size] : [128 + digits.length, ...digits];
  return Buffer.concat([Buffer.from([tag, ...length]), ...parts]);
}

const tagged =
  (tag: number) =>
  (...parts: readonly Buffer[]) =>
    element(tag, ...parts);
const [sequence, set, octets, context0] = [tagged(0x30), tagged(0x31), tagged(4), tagged(0xa0)];
const integer = (value: number) => element(2, Buffer.from([value]));
const oid = (hex: string) => element(6, Buffer.from(hex, 'hex'));
const truth = element(1, Buffer.from([255]));
const inDays = (days: number) => {
  const iso = new Date(Date.now() + days * 86_400_000).toISOString();
  return element(0x17, Buffer.from(iso.slice(2).replace(/[-:T]|\.\d+/g, '')));
};

const sha256 = sequence(oid('608648016503040201'));
const sha256WithRsa = sequence(oid('2a864886f70d01010b'), element(5));
const xmlContent = oid('2a864886f70d010910011c');
const nameOf = (text: string) =>
  sequence(set(sequence(oid('550403'), element(0x13, Buffer.from(text)))));

function newKey() {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const id = hash('sha1', publicKey.export({ type: 'pkcs1', format: 'der' }), 'buffer');
  return { privateKey, id, info: publicKey.export({ type: 'spki', format: 'der' }) };
}

const signedBy = (key: KeyObject, content: Buffer): Buffer =>
  sequence(content, sha256WithRsa, element(3, Buffer.alloc(1), sign('sha256', content, key)));

/** A BPKI trust anchor with its CRL, and the certificate that signs messages (RFC 6492, 3.1). */
function newIdentity() {
  const [top, signer] = [newKey(), newKey()];
  const tlsCaKey = sequence(oid('551d23'), octets(sequence(element(0x80, top.id))));
  const certify = (serial: number, name: string, key: typeof top, ...more: readonly Buffer[]) => {
    const subjectKey = sequence(oid('551d0e'), octets(octets(key.id)));
    const extensions = element(0xa3, sequence(...more, subjectKey, tlsCaKey));
    const issuer = [context0(integer(2)), integer(serial), sha256WithRsa, nameOf('anchor')];
    const validity = sequence(inDays(-30), inDays(365));
    const subject = [nameOf(name), key.info, extensions];
    return signedBy(top.privateKey, sequence(...issuer, validity, ...subject));
  };
  const crlNumber = sequence(oid('551d14'), octets(integer(1)));
  const crl = [integer(1), sha256WithRsa, nameOf('anchor'), inDays(-30), inDays(365)];
  return {
    signer,
    anchor: certify(1, 'anchor', top, sequence(oid('551d13'), truth, octets(sequence(truth)))),
    certificate: certify(2, 'signer', signer),
    crl: signedBy(top.privateKey, sequence(...crl, context0(sequence(tlsCaKey, crlNumber)))),
  };
}

let made: ReturnType<typeof newIdentity> | undefined;

/** All publishers of a process share it, because keys take time. */
function identity() {
  made ??= newIdentity();
  return made;
}

export const queryOf = (elements: string): string =>
  `<msg xmlns="${publicationSpace}" version="4" type="query">${elements}</msg>`;

/** A message with a signature that no Krill knows. */
export const strangersMessage = (xml: string): Buffer => signedMessage(xml, newIdentity());

/** Such a query of about this size. Its elements are short, and so take the most memory. */
export function strangersQuery(bytes: number): Buffer {
  const shortest = '<publish uri="rsync://a/b/">AAAA</publish>';
  return strangersMessage(queryOf(shortest.repeat(bytes / shortest.length)));
}

/** The identity certificate for `signedMessage`, as Krill's API takes it. */
export const idCertificate = (): string => identity().anchor.toString('base64');

export function signedMessage(text: string, { signer, certificate, crl } = identity()): Buffer {
  const xml = Buffer.from(text);
  const attributes = [
    sequence(oid('2a864886f70d010903'), set(xmlContent)),
    sequence(oid('2a864886f70d010905'), set(inDays(0))),
    sequence(oid('2a864886f70d010904'), set(octets(hash('sha256', xml, 'buffer')))),
  ];
  const signature = octets(sign('sha256', set(...attributes), signer.privateKey));
  const signerId = [integer(3), element(0x80, signer.id), sha256];
  const signerInfo = sequence(...signerId, context0(...attributes), sha256WithRsa, signature);
  const content = sequence(xmlContent, context0(octets(xml)));
  const parts = [content, context0(certificate), element(0xa1, crl), set(signerInfo)];
  return sequence(oid('2a864886f70d010702'), context0(sequence(integer(3), set(sha256), ...parts)));
}
