import type { Fault } from '@krillmanager/core';
import type { InstalledRelease } from '@krillmanager/host';
import type { Machine } from '@krillmanager/machine/machine';
import type { Admission } from '@krillmanager/storage/admission/watch-admission';
import type { RevertWatch } from '@krillmanager/storage/reverts/revert-watch';
import type { Subject } from '@krillmanager/tasks';
import type { Logger } from 'pino';
import type { ClusterLink } from '../cluster/cluster-link.ts';
import type { loopWatchdog } from '../reconcile/loop.ts';
import type { View } from '../reconcile/view.ts';
import type { WakeUp } from '../reconcile/wake-up.ts';
import type { watchServices } from '../status/service-health.ts';
import type { ServingWatch } from '../status/serving-watch.ts';
import type { watchFreshness } from '../status/watch-freshness.ts';
import type { Tasks } from './open-tasks.ts';
import type { TaskPorts } from './task-ports.ts';
import type { watchVolume } from './watch-volume.ts';

/** A running agent, as its routes and timers see it: the machine, and the agent's own components. */
export type Agent = Machine &
  Pick<
    TaskPorts,
    'state' | 'actions' | 'status' | 'krillSpec' | 'tryImage' | 'log' | 'warn' | 'monotonicMs'
  > & {
    readonly installedRelease: InstalledRelease;
    readonly logger: Logger;
    readonly watchdog: ReturnType<typeof loopWatchdog>;
    readonly volumeCache: ReturnType<typeof watchVolume>;
    readonly services: ReturnType<typeof watchServices>;
    readonly wakeUp: WakeUp;
    readonly link: ClusterLink;
    readonly serving: ServingWatch;
    readonly freshness: ReturnType<typeof watchFreshness>;
    readonly admission: Admission;
    readonly reverts: RevertWatch;
    readonly tasks: Tasks;
    /** Why the agent does not listen on port 9655. It is set once the agent has tried that. */
    portFaults: () => readonly Fault[];
  };

export type AgentSubject = Subject<TaskPorts, Agent, View>;
