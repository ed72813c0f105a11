import { type Command, Option } from 'commander';
import { dryRun, json, noInput, yes } from '../common-options.ts';
import { listOption } from '../given-options.ts';
import { statusLine } from '../render/status-line.ts';
import type { BusyContext, RoaContext } from './context.ts';

type Run<Context> = (context: Context, ...words: string[]) => Promise<number>;

export type AddRoaCommand = (
  parent: Command,
  name: string,
  options: readonly Option[],
  load: () => Promise<Run<RoaContext>>,
) => Command;

/** The commands `roas`, `aspas` and `pipeline`, for the release and for the client that npm installs. */
export function addRoaCommands(program: Command, addPlain: AddRoaCommand): void {
  const add = (
    parent: Command,
    name: string,
    options: readonly Option[],
    load: () => Promise<Run<BusyContext>>,
  ) => addPlain(parent, name, options, async () => withStatusLine(await load()));
  const serverOptions = [
    new Option(
      '--server <url>',
      "use Krill's API there, without root or a node (KRILL_CLI_SERVER)",
    ),
    new Option('--user <name>', 'log in as this user of Krill (KRILL_CLI_USER)'),
    new Option('--password-file <file>', "the user's password (or in KRILL_CLI_PASSWORD)"),
    new Option('--token-file <file>', 'a token instead (or in KRILL_CLI_TOKEN)').conflicts('user'),
    new Option(
      '--ca-file <file>',
      "trust this TLS CA, or this server's certificate (KRILL_HTTPS_ROOT_CERTS)",
    ),
  ];
  const readOptions = [
    new Option('--ca <name>', 'only this CA'),
    new Option('--from <backup>', 'read an archive of "backup" instead of the cluster').conflicts(
      'server',
    ),
    ...serverOptions,
    json,
  ];
  const historyOptions = [
    new Option('--since <time>', 'changes from this time on: 90d, 2027-01-01'),
    new Option('--until <time>', 'changes before this time; a date means its beginning'),
    new Option('--csv', 'print CSV, with a row for each ROA or ASPA').conflicts('json'),
    ...readOptions,
  ];
  const routeOptions = [
    new Option(
      '--routes <file>',
      'your own routes, as CSV with asn,prefix: none may become invalid',
    ),
    listOption('--allow-invalid <route>', 'let this route become invalid; repeatable'),
  ];
  const applyOptions = [
    new Option('--ca <name>', 'only this CA; needed if the file has no column "ca"'),
    new Option('--message <text>', 'why, such as a ticket: "roas history" shows it'),
    listOption(
      '--base <file>',
      'an earlier version of the file: remove only what one of them lists; repeatable',
    ),
    new Option('--allow-removal', "with --yes: also confirm a removal above the hold's limits"),
    new Option('--exit-code', 'with --dry-run: exit with code 6 if there is a difference'),
    ...serverOptions,
    ...[dryRun, yes, noInput, json],
  ];
  const roas = program
    .command('roas')
    .description('export the ROAs as CSV, apply such a file, or show who changed them');
  add(
    roas,
    'export',
    readOptions,
    async () => (await import('../commands/roas.ts')).roasExport,
  ).description('print the configured ROAs as sorted CSV');
  add(
    roas,
    'apply',
    [...routeOptions, ...applyOptions],
    async () => (await import('../commands/roas.ts')).roasApply,
  )
    .description('add and delete ROAs, so that each CA in the file has exactly those listed')
    .argument(
      '<file>',
      "CSV with ca,asn,prefix,max_length,comment, or a validator's CSV or JSON; - is standard input",
    );
  add(
    roas,
    'history',
    historyOptions,
    async () => (await import('../commands/roas.ts')).roasHistory,
  )
    .description('show each change of ROAs and ASPAs, with its time, author and message')
    .argument('[prefix|asn]', 'only this AS, or the ROAs that cover this prefix or lie within it');
  const aspas = program
    .command('aspas')
    .description('export the ASPAs as CSV, or apply such a file');
  add(
    aspas,
    'export',
    readOptions,
    async () => (await import('../commands/roas.ts')).aspasExport,
  ).description('print the configured ASPAs as sorted CSV');
  add(aspas, 'apply', applyOptions, async () => (await import('../commands/roas.ts')).aspasApply)
    .description('change ASPAs, so that each CA in the file has exactly those listed')
    .argument('<file>', 'CSV with ca,customer,provider, or JSON; - is standard input');
  const jobOptions = [
    new Option('--branch <name>', 'the branch that Krill follows (default: that of "origin")'),
    new Option('--ca <name>', 'only this CA'),
    ...serverOptions,
  ];
  const pipeline = program
    .command('pipeline')
    .description('the CI jobs for roas.csv, aspas.csv and routes.csv in git');
  add(pipeline, 'check', [...jobOptions, json], pipelineJob('check')).description(
    'show what merging this commit would change, and fail if "apply" would refuse it',
  );
  add(
    pipeline,
    'apply',
    [...jobOptions, dryRun, yes, noInput, json],
    pipelineJob('apply'),
  ).description("apply the branch's newest files; what was never in git stays");
  add(pipeline, 'drift', [...jobOptions, json], pipelineJob('drift')).description(
    "exit with code 6 if Krill differs from the branch's newest files",
  );
}

const pipelineJob = (name: 'check' | 'apply' | 'drift') => async () =>
  (await import('../commands/pipeline.ts')).pipelineCommand(name);

const withStatusLine =
  (run: Run<BusyContext>): Run<RoaContext> =>
  (context, ...words) => {
    const status = statusLine(context.stderr);
    if (status === null) return run({ ...context, busy: () => undefined }, ...words);
    const busyContext: BusyContext = {
      ...context,
      busy: status.show,
      log: (line) => {
        status.erase();
        context.log(line);
      },
      print: (result, text) => {
        status.show(null);
        context.print(result, text);
      },
      confirm: (act) => {
        status.show(null);
        return context.confirm(act);
      },
    };
    return run(busyContext, ...words).finally(status.end);
  };
