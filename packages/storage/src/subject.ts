import type { Subject } from '@krillmanager/tasks';
import type { Admission } from './admission/watch-admission.ts';
import * as jobs from './jobs.ts';
import type { RevertWatch } from './reverts/revert-watch.ts';
import { brickRoutes } from './routes/brick-routes.ts';
import { keyRoutes } from './routes/key-routes.ts';
import { survivorRoutes } from './routes/survivor-routes.ts';
import { stopKrillHere } from './survivors/stop-krill-here.ts';
import { absentBrickTasks } from './tasks/absent-brick.ts';
import { comparisonTasks } from './tasks/comparison.ts';
import { restartGlusterd } from './tasks/glusterd.ts';
import { keepHealing } from './tasks/healing.ts';
import { keyTasks } from './tasks/keys.ts';
import { syncKrillWrites } from './tasks/krill-writes.ts';
import type { StorageTaskPorts } from './tasks/ports.ts';
import { prepareStorage } from './tasks/prepare-storage.ts';
import { revertTasks } from './tasks/reverts.ts';
import { seedBrick } from './tasks/seed.ts';
import { watchSplitBrain } from './tasks/split-brain.ts';
import { reportAdmission, storageTasks } from './tasks/storage.ts';
import { keepSurvivorsEqual, removeOrphans } from './tasks/survivors.ts';
import { watchVolumeClient } from './tasks/volume-client.ts';

type RoutePorts = Pick<StorageTaskPorts, 'jobs' | 'keys' | 'containers' | 'krill'> & {
  readonly reverts: RevertWatch;
  readonly admission: Admission;
};

export const storageSubject = {
  tasks: [
    reportAdmission,
    prepareStorage,
    storageTasks,
    restartGlusterd,
    keepHealing,
    absentBrickTasks,
    watchVolumeClient,
    seedBrick,
    watchSplitBrain,
    keepSurvivorsEqual,
    removeOrphans,
    revertTasks,
    comparisonTasks,
    keyTasks,
    syncKrillWrites,
  ],
  jobs: Object.values(jobs),
  routes: (ports) => ({
    ...brickRoutes(ports.jobs),
    ...keyRoutes(ports.keys, ports.jobs),
    ...survivorRoutes(ports.jobs, () => stopKrillHere(ports)),
    ...ports.reverts.routes,
    ...ports.admission.routes,
  }),
  timers: [({ admission }) => admission.startTimer()],
} satisfies Subject<StorageTaskPorts, RoutePorts>;
