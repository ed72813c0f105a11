import { readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { build, type Plugin } from 'esbuild';

/** JavaScript that needs only Node: the program, and its workers by asset name. */
export type Bundle = {
  readonly main: string;
  readonly workers: Readonly<Record<string, string>>;
};

/**
 * Bundles the program, and each `*-worker.ts` of the packages as a separate asset `*-worker.cjs`.
 * `process.env.KRILLMANAGER_VERSION` becomes the version. It is not set if the program runs
 * unbuilt.
 * @returns also the package.json of each npm package that has code in them
 */
export async function bundle(
  entry: string,
  version: string,
): Promise<Bundle & { readonly packages: readonly string[] }> {
  const workers = await Promise.all(workerFiles().map((file) => one(file, version)));
  const main = await one(entry, version);
  return {
    main: main.text,
    workers: Object.fromEntries(workers.map(({ name, text }) => [name, text])),
    packages: [...new Set([main, ...workers].flatMap(({ packages }) => packages))],
  };
}

/** Only in src/: the node_modules of the packages link to each other in circles. */
function workerFiles(): readonly string[] {
  return readdirSync('packages').flatMap((name) => {
    const source = `packages/${name}/src`;
    return readdirSync(source, { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('-worker.ts'))
      .map((path) => `${source}/${path}`);
  });
}

async function one(entry: string, version: string) {
  const { outputFiles, metafile } = await build({
    entryPoints: [entry],
    bundle: true,
    write: false,
    metafile: true,
    platform: 'node',
    format: 'cjs',
    target: 'node26',
    minifyWhitespace: true,
    define: { 'process.env.KRILLMANAGER_VERSION': JSON.stringify(version) },
    plugins: [withoutUnused],
    logLevel: 'warning',
    // Used only unbuilt, where a worker is a file beside the module that starts it.
    logOverride: { 'empty-import-meta': 'silent' },
  });
  // V8 keeps the whole text in memory, with two bytes for each character if a single one is outside
  // Latin-1. esbuild escapes those in strings, but not in regular expressions.
  const text = (outputFiles[0]?.text ?? '').replaceAll(
    /[\u0080-\uffff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  const packages = Object.values(metafile.outputs)
    .flatMap(({ inputs }) => Object.keys(inputs))
    .flatMap((file) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? [])
    .map((directory) => `${directory}/package.json`);
  return { name: `${basename(entry, '.ts')}.cjs`, text, packages };
}

// dockerode loads the first ones for BuildKit sessions and for Docker over ssh. inquirer loads the
// last one for text from an editor. We use none of them. Without them the bundle has a sixth of the
// size, and the process needs 10 MB less memory.
const withoutUnused: Plugin = {
  name: 'without-unused',
  setup({ onResolve, onLoad }) {
    onResolve(
      { filter: /^(@grpc\/.*|protobufjs|ssh2|cpu-features|iconv-lite|chardet)$/ },
      ({ path }) => ({
        path,
        namespace: 'unused',
      }),
    );
    // zod's messages in all languages. The English ones are imported separately.
    onResolve({ filter: /\/locales\/index\.js$/ }, ({ path }) => ({ path, namespace: 'unused' }));
    onLoad({ filter: /.*/, namespace: 'unused' }, () => ({ contents: 'module.exports = {};' }));
  },
};
