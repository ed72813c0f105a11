import { parentPort } from 'node:worker_threads';
import { TaskRunner, type TreeTask } from './tree-task.ts';

const runner = new TaskRunner();

parentPort?.on('message', (task: TreeTask) => {
  try {
    parentPort?.postMessage({ result: runner.run(task) });
  } catch (error) {
    parentPort?.postMessage({ error });
  }
});
