// npm puts the sources below node_modules, where Node does not strip types by itself, and does not
// know the packages of the workspace.
import { readFileSync } from 'node:fs';
import { registerHooks, stripTypeScriptTypes } from 'node:module';

const packages = new URL('../packages/', import.meta.url).href;
const own = /^@krillmanager\/([a-z-]+)(\/.+)?$/;

registerHooks({
  resolve(specifier, context, next) {
    const [, name, path = ''] = own.exec(specifier) ?? [];
    if (name === undefined) return next(specifier, context);
    const manifest = new URL(`${name}/package.json`, packages);
    const { exports } = JSON.parse(readFileSync(manifest, 'utf8'));
    const files = typeof exports === 'string' ? { '.': exports } : exports;
    const file = files[`.${path}`] ?? files['./*'].replace('/*', path);
    return { url: new URL(file, manifest).href, shortCircuit: true };
  },
  load(url, context, next) {
    if (!url.startsWith(packages) || !url.endsWith('.ts')) return next(url, context);
    const source = stripTypeScriptTypes(readFileSync(new URL(url), 'utf8'));
    return { format: 'module', source, shortCircuit: true };
  },
});
