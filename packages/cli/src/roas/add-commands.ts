import { type Command, Option } from 'commander';
import { aspasApply, aspasExport, roasApply, roasExport, roasHistory } from '../commands/roas.ts';
import { dryRun, json, noInput, yes } from '../common-options.ts';
import { statusLine } from '../render/status-line.ts';
import type { BusyContext, RoaContext } from './context.ts';

type Run<Context> = (context: Context, ...words: string[]) => Promise<number>;

export type AddRoaCommand = (
  parent: Command,
  name: string,
  options: readonly Option[],
  run: Run<RoaContext>,
) => Command;

/** The commands `roas` and `aspas`, for the release and for the client that npm installs. */
export function addRoaCommands(program: Command, addPlain: AddRoaCommand): void {
  const add = (parent: Command, name: string, options: readonly Option[], run: Run<BusyContext>) =>
    addPlain(parent, name, options, withStatusLine(run));
  const serverOptions = [
    new Option(
      '--server <url>',
      "use Krill's API there, without root or a node (KRILL_CLI_SERVER)",
    ),
    new Option('--user <name>', 'log in as this user of Krill (KRILL_CLI_USER)'),
    new Option('--password-file <file>', "the user's password (or in KRILL_CLI_PASSWORD)"),
    new Option('--token-file <file>', 'a token instead (or in KRILL_CLI_TOKEN)').conflicts('user'),
    new Option('--ca-file <file>', 'a private TLS CA to trust, in PEM (KRILL_HTTPS_ROOT_CERTS)'),
  ];
  const readOptions = [
    new Option('--ca <name>', 'only this CA'),
    new Option('--from <backup>', 'read an archive of "backup" instead of the cluster').conflicts(
      'server',
    ),
    ...serverOptions,
    json,
  ];
  const applyOptions = [
    new Option('--ca <name>', 'only this CA; needed if the file has no column "ca"'),
    new Option('--message <text>', 'why, such as a ticket: "roas history" shows it'),
    new Option('--allow-removal', "with --yes: also confirm a removal above the hold's limits"),
    new Option('--exit-code', 'with --dry-run: exit with code 6 if there is a difference'),
    ...serverOptions,
    ...[dryRun, yes, noInput, json],
  ];
  const roas = program
    .command('roas')
    .description('export the ROAs as CSV, apply such a file, or show who changed them');
  add(roas, 'export', readOptions, roasExport).description(
    'print the configured ROAs as sorted CSV',
  );
  add(roas, 'apply', applyOptions, roasApply)
    .description('add and delete ROAs, so that each CA in the file has exactly those listed')
    .argument(
      '<file>',
      "CSV with ca,asn,prefix,max_length,comment, or a validator's CSV or JSON; - is standard input",
    );
  add(roas, 'history', readOptions, roasHistory)
    .description('show each change of ROAs and ASPAs, with its time, author and message')
    .argument('[prefix|asn]', 'only this AS, or the ROAs that cover this prefix or lie within it');
  const aspas = program
    .command('aspas')
    .description('export the ASPAs as CSV, or apply such a file');
  add(aspas, 'export', readOptions, aspasExport).description(
    'print the configured ASPAs as sorted CSV',
  );
  add(aspas, 'apply', applyOptions, aspasApply)
    .description('change ASPAs, so that each CA in the file has exactly those listed')
    .argument('<file>', 'CSV with ca,customer,provider, or JSON; - is standard input');
}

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
