// Applies the rules of allowed-imports.ts to one source file.
import { basename, dirname, join } from 'node:path';
import {
  allowedImports,
  entryPoint,
  folderLayers,
  libraryOwners,
  programStarters,
  pureLibraries,
} from './allowed-imports.ts';

const scope = '@krillmanager/';
const importPattern = /(?:^(?:import|export)\s[^;'=]*?\bfrom |^import |\bimport\(\s*)'([^']+)'/gm;
const packageOrder = Object.keys(allowedImports);

const packageOf = (file: string): string => file.split('/')[1] ?? '';
/** Its folder below `src`; undefined for a file in `src` itself. */
const folderOf = (file: string): string | undefined => dirname(file).split('/')[3];
const isTestCode = (file: string): boolean =>
  /\.test\.ts$|\/testing\//.test(file) || allowedImports[packageOf(file)] === '*';

/** One line for each forbidden import. @param file its path from the root of the repository */
export function forbiddenImports(file: string, source: string): readonly string[] {
  if (!packageOrder.includes(packageOf(file))) return [`${file}: its package has no row`];
  const [layers, folder] = [folderLayers[packageOf(file)], folderOf(file)];
  if (layers && folder && !layers.includes(folder) && !isTestCode(file))
    return [`${file}: its folder is no layer`];
  return [...source.matchAll(importPattern)].flatMap(([, specifier = '']) => {
    const reason = checkImport(file, specifier);
    return reason === null ? [] : [`${file} imports ${specifier}: ${reason}`];
  });
}

function checkImport(file: string, specifier: string): string | null {
  if (specifier.includes('/testing/') && !isTestCode(file)) return 'that is a helper of tests';
  if (specifier.startsWith('.')) return checkRelative(file, join(dirname(file), specifier));
  if (specifier.startsWith(scope)) return checkPackage(file, specifier.slice(scope.length));
  return isTestCode(file) ? null : checkLibrary(file, specifier);
}

function checkRelative(file: string, target: string): string | null {
  const importer = packageOf(file);
  if (!target.startsWith(`packages/${importer}/`))
    return `import another package by its name, as ${scope}PACKAGE/FILE`;
  const layers = folderLayers[importer];
  if (layers === undefined || isTestCode(file)) return null;
  const layerOf = (path: string): number => {
    const layer = layers.indexOf(folderOf(path) ?? basename(path));
    return layer === -1 ? layers.length : layer;
  };
  return layerOf(target) > layerOf(file) ? `that is a higher layer of ${importer}` : null;
}

function checkPackage(file: string, target: string): string | null {
  const importer = packageOf(file);
  const [imported = ''] = target.split('/');
  if (packageOrder.indexOf(imported) >= packageOrder.indexOf(importer))
    return `${imported} is not above ${importer} in the table`;
  if (isTestCode(file)) return null;
  const row = `${allowedImports[importer]} ${file === entryPoint.file ? entryPoint.imports : ''}`;
  const isAllowed = row.split(/\s+/).some((prefix) => `${target}/`.startsWith(`${prefix}/`));
  return isAllowed ? null : `the row of ${importer} does not allow it`;
}

function checkLibrary(file: string, library: string): string | null {
  const importer = packageOf(file);
  if (pureLibraries[importer]?.includes(library) === false) return `${importer} is pure`;
  const mayStart = Object.keys(programStarters).some((path) => file.startsWith(`packages/${path}`));
  if (['execa', 'node:child_process'].includes(library) && !mayStart)
    return 'start programs with runCommand or startProgram of host';
  const owners = libraryOwners[library]?.split(' ');
  return owners && !owners.includes(importer) ? `only ${owners.join(', ')} may use it` : null;
}
