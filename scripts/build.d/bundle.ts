import { globSync } from 'node:fs';
import { basename } from 'node:path';
import { build, type Plugin } from 'rolldown';

/** JavaScript that needs only Node, by file name. `main.cjs` loads the other chunks. A worker needs none. */
export type Bundle = {
  readonly chunks: Readonly<Record<string, string>>;
  readonly workers: Readonly<Record<string, string>>;
};

/**
 * Bundles the program, split at each `import()`, so that a process loads only its own modules. Each `*-worker.ts` of the
 * packages becomes one `*-worker.cjs`. `process.env.KRILLMANAGER_VERSION` becomes the version. It is not set if the
 * program runs unbuilt.
 * @returns also the package.json of each npm package that has code in them
 */
export async function bundle(
  entry: string,
  version: string,
): Promise<Bundle & { readonly packages: readonly string[] }> {
  const workerFiles = globSync('packages/*/src/**/*-worker.ts').toSorted();
  const workers = (
    await Promise.all(workerFiles.map((file) => chunksOf(file, version, false)))
  ).flat();
  const chunks = await chunksOf(entry, version, true);
  const byName = (all: typeof chunks) =>
    Object.fromEntries(all.map(({ fileName, code }) => [fileName, inLatin1(code)]));
  const packages = [...chunks, ...workers]
    .flatMap(({ moduleIds }) => moduleIds)
    .flatMap((file) => /node_modules\/.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? [])
    .map((directory) => `${directory}/package.json`);
  return { chunks: byName(chunks), workers: byName(workers), packages: [...new Set(packages)] };
}

async function chunksOf(entry: string, version: string, isProgram: boolean) {
  const { output } = await build({
    input: { [isProgram ? 'main' : basename(entry, '.ts')]: entry },
    platform: 'node',
    write: false,
    transform: {
      target: 'node26',
      define: { 'process.env.KRILLMANAGER_VERSION': JSON.stringify(version) },
    },
    plugins: [withoutUnused],
    output: {
      format: 'cjs',
      entryFileNames: '[name].cjs',
      chunkFileNames: '[name].cjs',
      codeSplitting: isProgram,
      dynamicImportInCjs: false,
      // Names stay, for stack traces.
      minify: { compress: false, mangle: false },
    },
  });
  return output.filter((each) => each.type === 'chunk');
}

/** V8 keeps the whole text in memory, with two bytes for each character if a single one is outside Latin-1. */
const inLatin1 = (code: string): string =>
  code.replaceAll(
    /[\u0080-\uffff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

// dockerode loads the first ones for BuildKit sessions and for Docker over ssh. inquirer loads the last two for text from
// an editor. We use none of them, and they would be five sixths of the bundle. zod's English messages are imported separately.
const unused =
  /^(@grpc\/.*|protobufjs|ssh2|cpu-features|iconv-lite|chardet)$|\/locales\/index\.js$/;

const withoutUnused: Plugin = {
  name: 'without-unused',
  resolveId: { filter: { id: unused }, handler: () => '\0unused.cjs' },
  load: { filter: { id: /^.unused\.cjs$/ }, handler: () => 'module.exports = {};' },
};
