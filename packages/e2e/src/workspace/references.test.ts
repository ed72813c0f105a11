import { globSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';

const root = join(import.meta.dirname, '../../../..');
const read = (file: string): string => readFileSync(join(root, file), 'utf8');
const folders = '{packages,scripts,templates,docker,bench,docs}';
const files = globSync(['*.md', `${folders}/**/*`], { cwd: root, exclude: ['**/node_modules'] })
  .filter((path) => statSync(join(root, path)).isFile())
  .sort();
const pages = files.filter((file) => file.endsWith('.md'));
const sources = files.filter((file) => !file.startsWith('docs/') && !pages.includes(file));

/** A folder, or the number of a decision, is the beginning of a file's path. */
const exists = (path: string): boolean => files.some((file) => file.startsWith(path));

const withoutCode = (page: string): string => read(page).replaceAll(/^```.*?^```$/gms, '');
const headings = (page: string): readonly string[] =>
  [...withoutCode(page).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) => heading);
/** As GitHub makes it. */
const anchor = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
/** A renamed heading keeps its former anchor, because alerts and fault codes link to it. */
const anchors = (page: string): readonly string[] => [
  ...headings(page).map(anchor),
  ...[...read(page).matchAll(/<a id="([^"]+)"><\/a>/g)].map(([, id = '']) => id),
];

const linksOf = (page: string) =>
  [...withoutCode(page).matchAll(/\]\((?!https?:)([^)#]*)#?([^)]*)\)/g)].map(
    ([, path = '', to = '']) => ({
      file: path === '' ? page : normalize(join(dirname(page), path)),
      to,
    }),
  );

test.each(pages)('the links of %s lead to files and headings', (page) => {
  const broken = linksOf(page).filter(
    ({ file, to }) => !files.includes(file) || (to !== '' && !anchors(file).includes(to)),
  );
  expect(broken).toEqual([]);
});

/** Runbooks and decisions have their own lists, which the index and the site lead to. */
const lists = { 'docs/runbooks': 'docs/troubleshooting.md', 'docs/adr': 'docs/adr/README.md' };
const manual = pages.filter((page) => page.startsWith('docs/'));
const isInOwnList = (page: string): boolean =>
  dirname(page) in lists && !Object.values(lists).includes(page);

test.each([
  ['docs/README.md', manual.filter((page) => !isInOwnList(page))] as const,
  ...Object.entries(lists).map(
    ([folder, list]) => [list, manual.filter((page) => dirname(page) === folder)] as const,
  ),
])('%s links to each of its pages', (index, expected) => {
  const linked = linksOf(index).map(({ file }) => file);
  expect(expected.filter((page) => page !== index && !linked.includes(page))).toEqual([]);
});

test('each page of the main path links to the next one', () => {
  const rows = [...read('docs/README.md').matchAll(/^\| \d+ \| \[[^\]]+\]\(([^)]+)\)/gm)];
  const path = rows.map(([, page]) => page);
  const next = path.map((page) => /\*\*Next:\*\* [^(]+\(([^)]+)\)/.exec(read(`docs/${page}`)));
  expect(path).toHaveLength(10);
  expect(next.map((match) => match?.[1])).toEqual([...path.slice(1), 'README.md#guides']);
});

test("each page of the manual is in the site's navigation", () => {
  // The file has a tag of Python, of which the parser would warn.
  const { nav } = parse(read('site/mkdocs.yml'), { logLevel: 'error' });
  const listed = JSON.stringify(nav);
  expect(manual.filter((page) => !isInOwnList(page) && !listed.includes(`"${page}"`))).toEqual([]);
});

/**
 * The messages and alerts of the previous release still appear during an upgrade, and after it in an
 * operator's Prometheus. Each line of the file has a page that they link to, and then its anchors.
 */
const released = read('packages/e2e/src/workspace/released-links.txt')
  .trim()
  .split('\n')
  .map((line) => line.split(' '))
  .map(([page = '', ...ids]) => ({ page, ids }));

test.each(released)(
  '$page still has the anchors that the previous release links to',
  ({ page, ids }) => {
    const current = anchors(page);
    expect(ids.filter((id) => !current.includes(id))).toEqual([]);
  },
);

test.each(pages)('the files that %s names exist', (page) => {
  const named = /`((?:packages|scripts|templates|docker|bench|docs)\/[\w./-]*\w)\/?(?=[ `])/g;
  const paths = [...read(page).matchAll(named)].map(([, path = '']) => path);
  expect(paths.filter((path) => !path.includes('NAME') && !exists(path))).toEqual([]);
});

test('the pages and headings that the sources name exist', () => {
  const named = /(?<![\w./$])(docs\/[\w./-]*\w)(?:(?:,| says in) "([^"]+)")?/g;
  const broken = sources.flatMap((source) =>
    [...read(source).matchAll(named)]
      .filter(([, path = '', heading]) => {
        return !exists(path) || (heading !== undefined && !headings(path).includes(heading));
      })
      .map(([reference]) => `${source}: ${reference}`),
  );
  expect(broken).toEqual([]);
});

test('each link that the product or an alert prints leads to a page and its anchor', () => {
  const printing = [...sources, ...files.filter((file) => /^docs\/.*\.(yml|json|1)$/.test(file))];
  const broken = printing
    .filter((file) => !/\.test\.ts|\/fixtures\/|released-links/.test(file))
    .flatMap((file) => [...read(file).matchAll(/(?:docs\/|')([a-z][\w/-]*\.md)\b(?:#([\w-]+))?/g)])
    .map(([, path = '', to]) => ({ page: `docs/${path.replace(/^docs\//, '')}`, to }))
    .filter(({ page, to }) => !manual.includes(page) || (to && !anchors(page).includes(to)));
  expect(broken).toEqual([]);
});

test.each(globSync('packages/*', { cwd: root }))('the README of %s describes it', (folder) => {
  const readme = read(`${folder}/README.md`);
  expect(readme).toContain(`\n${JSON.parse(read(`${folder}/package.json`)).description}.\n`);
  const firstColumn = [...readme.matchAll(/^\| `([^|]+)` \|/gm)];
  const paths = firstColumn.flatMap(([, cell = '']) => cell.split('`, `'));
  const cwd = join(root, folder, 'src');
  expect(paths.filter((path) => globSync(path, { cwd }).length === 0)).toEqual([]);
});
