// The executable's first script. It loads the bundle's chunks from the executable's assets, each with its compiled code.
// Outside of the executable, it writes that code for the chunks that its arguments name.
const { getRawAsset, isSea } = require('node:sea');
const { Script } = require('node:vm');

const compile = (filename, text, cachedData) =>
  new Script(`(function(exports,require,module){${text}\n})`, { filename, cachedData });

/** @returns a `require` for Node's modules, and for the chunks that `scriptOf` gives */
function loader(scriptOf) {
  const modules = new Map();
  return function load(path) {
    if (!path.startsWith('./')) return require(path);
    if (!modules.has(path)) {
      const module = { exports: {} };
      modules.set(path, module);
      scriptOf(path.slice(2)).runInThisContext()(module.exports, load, module);
    }
    return modules.get(path).exports;
  };
}

/** V8 compiles a function at its first call. So `--help` and each chunk run first, and the caches have what a start needs. */
function writeCaches(names) {
  const { readFileSync, writeFileSync } = require('node:fs');
  const scripts = new Map(names.map((name) => [name, compile(name, readFileSync(name, 'latin1'))]));
  const load = loader((name) => scripts.get(name));
  process.argv.splice(2, Infinity, '--help');
  load('./main.cjs');
  process.on('exit', () => {
    for (const name of names) load(`./${name}`);
    for (const [name, script] of scripts) writeFileSync(`${name}.cache`, script.createCachedData());
  });
}

const fromAssets = (name) =>
  compile(
    name,
    Buffer.from(getRawAsset(name)).toString('latin1'),
    new Uint8Array(getRawAsset(`${name}.cache`)),
  );

if (isSea()) loader(fromAssets)('./main.cjs');
else writeCaches(process.argv.slice(2));
