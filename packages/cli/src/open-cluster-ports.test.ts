import { describe, expect, jest, test } from '@jest/globals';
import { runOpenClusterPorts } from './open-cluster-ports.ts';

describe('open-cluster-ports', () => {
  const run = async (...argv: string[]) => {
    const output = { stdout: '', stderr: '' };
    const code = await runOpenClusterPorts(argv, {
      stdout: (text) => (output.stdout += text),
      stderr: (text) => (output.stderr += text),
    });
    return { code, ...output };
  };

  test('explains itself', async () => {
    expect(await run('--help')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('Usage: open-cluster-ports'),
    });
  });

  test('is for root, also when it only prints', async () => {
    const uid = jest.spyOn(process, 'getuid').mockReturnValue(1000);
    expect(await run('--dry-run')).toEqual({
      code: 1,
      stdout: '',
      stderr: '✗ open-cluster-ports has to be run as root\n  sudo open-cluster-ports\n',
    });
    uid.mockRestore();
  });

  const wrong: [argv: string[], output: string][] = [
    [['--peers', '10.0.0.1,x'], '--peers: "x" is not an IP address'],
    [['--peers', '127.0.0.1'], '--peers: "127.0.0.1" is not the address of a server'],
    [['--peers='], '--peers: "" is not an IP address'],
    [['--world', '--peers=10.0.0.1'], '--world and --peers exclude each other'],
    [['--open'], "Unknown option '--open'"],
    [['--peers', '10.0.0.1,', '10.0.0.2'], 'in one word: --peers 10.0.0.2,10.0.0.3'],
  ];
  test.each(wrong)('%j is wrong usage', async (argv, output) => {
    expect(await run(...argv)).toMatchObject({ code: 2, stderr: expect.stringContaining(output) });
  });
});
