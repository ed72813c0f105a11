import { rm, stat, writeFile } from 'node:fs/promises';
import { comparesWithBgp, krillPortOf, manifestRenewalMs, messageOf } from '@krillmanager/core';
import { orWhenMissing, repeat, unlessAborted } from '@krillmanager/host';
import { ifAnswered } from '@krillmanager/krill-api';
import { describeDamage, findRecentDamage } from '@krillmanager/krill-data';
import type { LockKeeper } from '@krillmanager/krill-locks/lock-keeper';
import { actionsOf } from '../actions.ts';
import { openExportSocket } from '../export/export-socket.ts';
import { awaitAnswer, completeInitialisation } from '../initialise.ts';
import { PublisherGuard } from '../publishers/publisher-guard.ts';
import { countExit, crashFaults, reportFaults, reportKilled } from '../records.ts';
import { RefusalAfterStart, type StartRefusal } from '../refusal.ts';
import { reissueCas } from '../reissue/reissue-cas.ts';
import { Reissuer } from '../reissue/reissuer.ts';
import type { StartPlan, Supervision } from '../supervision.ts';
import { StaleSuspensions } from '../suspensions/stale-suspensions.ts';
import { exchangePostponer } from '../unpatched/postpone-exchanges.ts';
import { MountsDetached } from '../unpatched/watch-mounts.ts';
import { UnpatchedWorkarounds } from '../unpatched/workarounds.ts';
import { describeStart, describeTestbed, followStart } from '../watch/follow-start.ts';
import { watchCa } from '../watch/watch-ca.ts';
import { dumpWatch } from '../watch/watch-dump.ts';
import { watchHang } from '../watch/watch-hang.ts';
import { watchKrill } from '../watch/watch-krill.ts';
import { hasOomKill, withPhases } from './end-krill.ts';
import { krillCapabilities } from './krill-capabilities.ts';
import { krillEnvironment, serviceUriOf } from './krill-configuration.ts';
import { failedWriteCode, type KrillProcess, startKrill } from './krill-process.ts';

/**
 * Starts Krill and waits for its exit. Krill is killed at once if the locks may be lost.
 * @returns its exit code
 * @throws the reason why the locks were lost; StartRefusal if an initialisation failed, or if Krill
 * keeps crashing on damaged data
 */
export async function runKrill(
  supervision: Supervision,
  keeper: LockKeeper,
  startPlan: StartPlan,
): Promise<number> {
  const { paths, log, signal } = supervision;
  const { settings } = startPlan;
  // A Krill that does not answer yet counts as healthy, because reading large data takes long.
  await writeFile(paths.waiting, 'Krill is starting');
  log(startMessages[startPlan.permission]);
  // No await may come between this check that the locks are still valid and the listener on `keeper.lost` below.
  keeper.check().throwIfAborted();
  signal.throwIfAborted();
  const dump = dumpWatch(paths.data);
  const onLine = (line: string): void => {
    process.stderr.write(`${line}\n`);
    dump.read(line);
  };
  const child = startKrill(paths.configuration, {
    environment: krillEnvironment(settings),
    ...(comparesWithBgp(settings) && { onLine }),
  });
  const krill = withPhases(child, krillPortOf(settings), supervision);
  const exitSignal = exitSignalOf(krill);
  keeper.lost.addEventListener('abort', () => killNow(krill, keeper, supervision), { once: true });
  signal.addEventListener('abort', () => krill.stop(), { signal: exitSignal });
  const running = {
    ...supervision,
    ...startPlan,
    publishes: settings.krill.mode !== 'third-party',
    can: krillCapabilities(),
    renewalMs: manifestRenewalMs(settings),
    serviceUri: serviceUriOf(settings),
  };
  // A killed Krill may hang in the volume, while the next one already writes its files.
  const mayWrite = AbortSignal.any([exitSignal, keeper.lost]);
  const reissuer = new Reissuer({ ...running, reissue: reissueCas(running, mayWrite) }, exitSignal);
  const publishers = new PublisherGuard(running, exitSignal);
  const suspensions = new StaleSuspensions(running, exitSignal);
  const workarounds = new UnpatchedWorkarounds(running, mayWrite);
  const postpone = exchangePostponer(running, mayWrite);
  const faultWatch = watchKrill(supervision, startPlan, exitSignal, async () => {
    const allFindings = [reissuer, suspensions, publishers, workarounds].map(
      (each) => each.findings,
    );
    const notes = [...allFindings.flatMap((each) => each.notes), ...(await dump.notes())];
    return { faults: allFindings.flatMap((each) => each.faults), notes };
  });
  const hangWatch = watchHang(supervision, startPlan, krill, exitSignal);
  const failure = await awaitStart(supervision, startPlan, krill.pid, exitSignal).catch(
    (error: unknown) => error,
  );
  if (failure === undefined) openExportSocket(supervision, krill, exitSignal);
  else child.stop();
  const everyMs = supervision.pollIntervalMs;
  const backgroundTasks =
    failure === undefined
      ? [
          watchCa(supervision, settings.krill, exitSignal),
          reissuer.run(everyMs),
          publishers.run(everyMs / 4),
          repeat(exitSignal, everyMs, () => suspensions.poll()),
          repeat(exitSignal, everyMs / 4, () => workarounds.poll()),
          ...(running.can.worksWhileWaiting ? [] : [repeat(exitSignal, everyMs / 4, postpone)]),
        ]
      : [];
  const { code, how: exit } = await krill.ended;
  keeper.lost.throwIfAborted();
  const how = (await hangWatch) ? killedForHang : exit;
  const reason = await describeExit(supervision, { code, how }, failure);
  actionsOf(supervision).record('krill-exit', `Krill has exited: ${reason}`);
  if (failure !== undefined) throw initialisationRefusal(failure, startPlan);
  await Promise.all([faultWatch, ...backgroundTasks]);
  if (signal.aborted) {
    for (const report of [paths.troubles, paths.ca]) await rm(report, { force: true });
    return 0;
  }
  if (startPlan.hasFormerSettings && (await orWhenMissing(null, stat(paths.former))) !== null) {
    throw new RefusalAfterStart('krill-settings-fail', `it exits with its new settings (${how})`, {
      todo: 'see why in "krillmanager logs krill"; "krillmanager init" brings the former ones back',
      settings,
    });
  }
  await reportExit(supervision, { code, how }, AbortSignal.any([signal, keeper.lost]));
  return code ?? 1;
}

const killedForHang = 'it hung, and was killed';

async function describeExit(
  { paths, signal }: Supervision,
  { code, how }: Awaited<KrillProcess['ended']>,
  failure: unknown,
): Promise<string> {
  if (how === 'SIGKILL' && (await hasOomKill(paths)))
    return 'the kernel killed it for lack of memory; see limits.krillMiB';
  if (signal.reason instanceof MountsDetached) return signal.reason.message;
  if (signal.aborted) return 'Docker has stopped its container';
  if (failure !== undefined) return `its initialisation failed (${how})`;
  return code === failedWriteCode ? `a write failed, ${how}` : how;
}

/** If a report fails, the log still has the message. @throws StartRefusal if the data is damaged */
async function reportExit(
  { paths }: Supervision,
  { code, how }: Awaited<KrillProcess['ended']>,
  signal: AbortSignal,
): Promise<void> {
  const isRepeated = await countExit(paths, how).catch(() => false);
  // A full disk, too little memory or a hang is no reason for a restore, whatever file is empty.
  const hasOtherCause = code === failedWriteCode || how === 'SIGKILL' || how === killedForHang;
  // A single crash may happen, and the search would delay the next Krill.
  const damage =
    isRepeated && !hasOtherCause
      ? describeDamage(await findRecentDamage(paths.data, signal))
      : null;
  const faults = damage !== null ? [] : await crashFaults(paths).catch(() => []);
  await reportFaults(paths, faults, damage).catch(() => undefined);
  if (damage === null) return;
  throw new RefusalAfterStart('data-damaged', `its data is damaged: ${damage}`, {
    todo: 'run "krillmanager restore FILE" with the newest backup',
  });
}

function killNow(krill: KrillProcess, { lost }: LockKeeper, { paths, log }: Supervision): void {
  krill.kill();
  const because = messageOf(lost.reason);
  actionsOf({ paths, log }).record('krill-fence', `Krill is killed: ${because}`);
  reportKilled(paths, because);
}

function exitSignalOf(krill: KrillProcess): AbortSignal {
  const controller = new AbortController();
  void krill.ended.then(({ how }) => controller.abort(new Error(`Krill has exited: ${how}`)));
  return controller.signal;
}

/** Waits until Krill answers, and completes its initialisation if there is one. */
async function awaitStart(
  { paths, api, log }: Supervision,
  { permission, settings, hasLostTasks, hasFormerSettings, removeLeftovers }: StartPlan,
  pid: number,
  exitSignal: AbortSignal,
): Promise<void> {
  const { krill } = settings;
  const makesTestbed = permission !== 'run' && krill.mode === 'testbed';
  const describe = () =>
    makesTestbed ? describeTestbed(pid, paths.data, krill.cas) : describeStart(pid);
  const startup = new AbortController();
  const stallSignal = followStart(describe, paths, AbortSignal.any([exitSignal, startup.signal]));
  const signal = AbortSignal.any([exitSignal, stallSignal]);
  try {
    if (permission !== 'run') {
      const resumed = permission === 'resume';
      await unlessAborted(
        signal,
        completeInitialisation({ paths, settings, api, signal, resumed }),
      );
      log('Krill is initialised');
    } else {
      const beganMs = performance.now();
      const logAnswer = () =>
        log(`Krill answers after ${((performance.now() - beganMs) / 1000).toFixed(1)} s`);
      // If Krill never answers, the health check decides.
      const firstAnswer = awaitAnswer(api.health, signal);
      await unlessAborted(signal, firstAnswer).then(logAnswer, () => undefined);
    }
  } finally {
    startup.abort();
  }
  // Krill has answered, so the former settings are not needed any more.
  if (hasFormerSettings && !signal.aborted) void rm(paths.former).catch(() => undefined);
  await rm(paths.waiting, { force: true });
  if (hasLostTasks) void ifAnswered(api.syncAll('repo'));
  // This may take any time. If files are left, the supervisor of the next Krill removes them.
  void removeLeftovers().catch(() => undefined);
}

const startMessages: Readonly<Record<StartPlan['permission'], string>> = {
  run: 'starting Krill',
  initialise: 'initialising Krill',
  resume: "resuming Krill's initialisation, which was interrupted",
};

/** A test bed is never resumed. If a resumed initialisation fails too, starting over may help. */
function initialisationRefusal(error: unknown, { permission, settings }: StartPlan): StartRefusal {
  const because = `its initialisation failed: ${error instanceof Error ? error.message : error}`;
  const remedy =
    settings.krill.mode === 'testbed' || permission === 'resume'
      ? {
          todo: 'remove the cause and run "krillmanager init": it offers to start over',
          startOver: true,
        }
      : {
          todo: 'remove the cause: the initialisation and "krillmanager init" then go on by themselves',
        };
  return new RefusalAfterStart('krill-init-failed', because, remedy);
}
