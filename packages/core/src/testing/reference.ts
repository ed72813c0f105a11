import { allKeys, expected, nodesAt, type SchemaNode } from '../config/parse/schema-tree.ts';

/** The table of all keys for the documentation, in Markdown. */
export function configurationReference(): string {
  const rows = allKeys().flatMap((key) => {
    const nodes = nodesAt(key.split('.')).filter(({ properties }) => properties === undefined);
    return nodes.length === 0 ? [] : [row(key, nodes)];
  });
  return ['| key | default | expected | |', '|---|---|---|---|', ...rows].join('\n');
}

function row(key: string, nodes: readonly SchemaNode[]): string {
  const described = nodes.find(({ description }) => description !== undefined)?.description ?? '';
  const about = [described, ...modesOf(key)].join('; ');
  const cells = [`\`${key}\``, defaultOf(key, nodes), expected(nodes), about];
  return `| ${cells.join(' | ')} |`;
}

/** The modes that know a key; empty if all modes of its map do. */
function modesOf(key: string): readonly string[] {
  const path = key.split('.');
  const modes = nodesAt(path.slice(0, -1)).flatMap(({ properties }) => {
    const mode = properties?.['mode']?.const;
    return mode === undefined
      ? []
      : [{ mode, knows: properties?.[path.at(-1) ?? ''] !== undefined }];
  });
  if (modes.every(({ knows }) => knows)) return [];
  const names = modes.filter(({ knows }) => knows).map(({ mode }) => `\`${mode}\``);
  return [`only with \`${path.slice(0, -1).join('.')}.mode\` ${names.join(' or ')}`];
}

/** Modes that apply if none is given. */
const usualModes: Readonly<Record<string, string>> = {
  'krill.mode': 'own',
  'publication.mode': 'files',
};

function defaultOf(key: string, nodes: readonly SchemaNode[]): string {
  const given = nodes.find((node) => node.default !== undefined)?.default;
  if (given !== undefined) return shown(given);
  const usual = usualModes[key];
  if (usual !== undefined) return shown(usual);
  return isRequired(key.split('.')) ? 'required' : '';
}

/** Whether a mode that knows the key requires it. */
function isRequired(path: readonly string[]): boolean {
  const key = path.at(-1) ?? '';
  const maps = nodesAt(path.slice(0, -1)).filter(({ properties }) => properties?.[key]);
  return maps.some(({ required }) => required?.includes(key) === true);
}

const shown = (value: unknown): string =>
  Array.isArray(value) && value.length === 0 ? 'none' : `\`${String(value)}\``;
