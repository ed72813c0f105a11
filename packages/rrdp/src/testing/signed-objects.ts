import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const rsync = 'rsync://repo.example.net/repo';
const sha256 = '2.16.840.1.101.3.4.2.1';
const dayMs = 86_400_000;

/** A trust anchor and its objects, created by openssl. The names are relative to `rsync`. */
export interface SignedObjects {
  readonly tal: string;
  readonly objects: ReadonlyMap<string, Buffer>;
}

type Files = ReadonlyMap<string, Buffer>;

/**
 * Creates a trust anchor with a CRL, a ROA and the manifest that lists them (RFC 6487, 6482 and
 * 9286), in `ca`.
 *
 * @param childUntil also creates a CA below it, in `child`, whose manifest expires then; ms since
 * 1970.
 */
export function signedObjects(dir: string, childUntil?: number): SignedObjects {
  mkdirSync(dir);
  const maker = new Maker(dir);
  const tomorrow = Date.now() + dayMs;
  const roa = maker.signed('ta', 'ca/a.roa', '24', roaContent, addresses, tomorrow);
  const files = new Map([['a.roa', roa]]);
  if (childUntil !== undefined) files.set('child.cer', maker.child());
  const child =
    childUntil === undefined ? [] : maker.point('child', 'child', new Map(), childUntil);
  const objects = [...maker.point('ta', 'ca', files, tomorrow), ...child];
  const certificate = maker.der('x509', 'ta.pem');
  return {
    tal: `${rsync}/ta.cer\n\n${maker.publicKey().toString('base64')}\n`,
    objects: new Map([[`${rsync}/ta.cer`, certificate], ...objects]),
  };
}

class Maker {
  readonly #dir: string;

  constructor(dir: string) {
    this.#dir = dir;
    this.#write('openssl.conf', configuration);
    this.#write('index.txt', '');
    this.#write('number', '01\n');
    const anchor = ['-x509', '-days', '30', '-subj', '/CN=ta', '-extensions', 'anchor'];
    this.#openssl('req', ...config, ...newKey('ta'), ...anchor, '-out', 'ta.pem');
  }

  /** Creates the certificate of a CA below the trust anchor. */
  child(): Buffer {
    const extensions = `${tlsCa('child', 'child')}${issuedBy('ta', 'ca')}${addresses}`;
    this.#issue('ta', 'child', extensions, Date.now() + dayMs);
    return this.der('x509', 'child.pem');
  }

  /** The content of a CA's directory: some files, a CRL, and the manifest that lists them. */
  point(ca: string, at: string, files: Files, until: number): readonly [string, Buffer][] {
    const by = ['-keyfile', `${ca}.key`, '-cert', `${ca}.pem`, '-crlexts', 'crl'];
    this.#openssl('ca', ...config, '-gencrl', ...by, '-out', 'crl.pem');
    const listed = new Map([...files, [`${ca}.crl`, this.der('crl', 'crl.pem')]]);
    const content = manifestContent(listed, until);
    const manifest = this.signed(ca, `${at}/${ca}.mft`, '26', content, inherited, until);
    return [[`${ca}.mft`, manifest] as const, ...listed].map(([name, bytes]) => [
      `${rsync}/${at}/${name}`,
      bytes,
    ]);
  }

  /** @param type the last number of the content type's object identifier. */
  signed(
    ca: string,
    path: string,
    type: string,
    content: string,
    resources: string,
    until: number,
  ): Buffer {
    const [at = ''] = path.split('/');
    const itself = `subjectInfoAccess=1.3.6.1.5.5.7.48.11;URI:${rsync}/${path}\n`;
    const usage = 'keyUsage=critical,digitalSignature\n';
    this.#issue(ca, 'ee', `${usage}${itself}${issuedBy(ca, at)}${resources}`, until);
    this.#write('content.asn1', content);
    this.#openssl('asn1parse', '-genconf', 'content.asn1', '-noout', '-out', 'content.der');
    const how = ['-nodetach', '-binary', '-keyid', '-nosmimecap', '-md', 'sha256'];
    const what = ['-in', 'content.der', '-econtent_type', `1.2.840.113549.1.9.16.1.${type}`];
    const by = ['-signer', 'ee.pem', '-inkey', 'ee.key', '-outform', 'DER'];
    return this.#openssl('cms', '-sign', ...how, ...what, ...by);
  }

  der(kind: 'x509' | 'crl', file: string): Buffer {
    return this.#openssl(kind, '-in', file, '-outform', 'DER');
  }

  publicKey(): Buffer {
    this.#write('pub.pem', this.#openssl('x509', '-in', 'ta.pem', '-noout', '-pubkey').toString());
    return this.#openssl('pkey', '-pubin', '-in', 'pub.pem', '-outform', 'DER');
  }

  #issue(ca: string, name: string, extensions: string, until: number): void {
    this.#write('extensions', extensions);
    this.#openssl('req', ...config, '-new', ...newKey(name), '-subj', `/CN=${name}`, '-out', 'csr');
    const by = ['-keyfile', `${ca}.key`, '-cert', `${ca}.pem`, '-extfile', 'extensions'];
    const dates = ['-startdate', timeText(until - 7 * dayMs), '-enddate', timeText(until)];
    const out = ['-in', 'csr', '-out', `${name}.pem`, '-batch', '-notext'];
    this.#openssl('ca', ...config, ...by, ...dates, ...out);
  }

  #openssl(...args: readonly string[]): Buffer {
    return execFileSync('openssl', args, { cwd: this.#dir, stdio: ['ignore', 'pipe', 'ignore'] });
  }

  #write(name: string, text: string): void {
    writeFileSync(join(this.#dir, name), text);
  }
}

const config = ['-config', 'openssl.conf'];
const newKey = (name: string) => ['-newkey', 'rsa:2048', '-nodes', '-keyout', `${name}.key`];

const addresses = `sbgp-ipAddrBlock=critical,IPv4:192.0.2.0/24
`;
const inherited = `sbgp-ipAddrBlock=critical,IPv4:inherit
sbgp-autonomousSysNum=critical,AS:inherit
`;

/** Extensions of a CA's certificate, including its publication point. */
const tlsCa = (ca: string, at: string): string => `basicConstraints=critical,CA:true
keyUsage=critical,keyCertSign,cRLSign
subjectInfoAccess=1.3.6.1.5.5.7.48.5;URI:${rsync}/${at}/,1.3.6.1.5.5.7.48.10;URI:${rsync}/${at}/${ca}.mft
`;

const common = `subjectKeyIdentifier=hash
certificatePolicies=critical,1.3.6.1.5.5.7.14.2
`;

const issuedBy = (ca: string, at: string): string => `${common}authorityKeyIdentifier=keyid
crlDistributionPoints=URI:${rsync}/${at}/${ca}.crl
authorityInfoAccess=caIssuers;URI:${rsync}/${ca === 'ta' ? 'ta.cer' : `ca/${ca}.cer`}
`;

const configuration = `
[req]
distinguished_name=name
[name]
[ca]
default_ca=d
[d]
database=index.txt
crlnumber=number
rand_serial=yes
new_certs_dir=.
unique_subject=no
policy=policy
default_md=sha256
default_crl_days=7
[policy]
commonName=supplied
[crl]
authorityKeyIdentifier=keyid
[anchor]
${tlsCa('ta', 'ca')}${common}${addresses}sbgp-autonomousSysNum=critical,AS:64500
`;

const roaContent = `asn1=SEQUENCE:roa
[roa]
as=INTEGER:64500
blocks=SEQUENCE:blocks
[blocks]
ipv4=SEQUENCE:family
[family]
number=FORMAT:HEX,OCTETSTRING:0001
addresses=SEQUENCE:addresses
[addresses]
one=SEQUENCE:address
[address]
prefix=FORMAT:HEX,BITSTRING:C00002
`;

/** In ASN.1's format: 20261224180000Z. */
const timeText = (ms: number): string => new Date(ms).toISOString().replace(/[-:T]|\.\d+/g, '');

function manifestContent(files: Files, until: number): string {
  const entries = [...files].map(
    ([name, bytes], n) => `[f${n}]
name=IA5STRING:${name}
hash=FORMAT:HEX,BITSTRING:${createHash('sha256').update(bytes).digest('hex')}
`,
  );
  return `asn1=SEQUENCE:manifest
[manifest]
number=INTEGER:1
this=GENTIME:${timeText(until - dayMs - 60_000)}
next=GENTIME:${timeText(until)}
algorithm=OID:${sha256}
files=SEQUENCE:files
[files]
${entries.map((_, n) => `f${n}=SEQUENCE:f${n}`).join('\n')}
${entries.join('')}`;
}
