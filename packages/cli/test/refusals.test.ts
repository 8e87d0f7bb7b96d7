import { execFile } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type AddressInfo, type Server } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { NetError } from '@samsa/base'
import { loneNodeConfig, loneNodeProperties } from '@samsa/broker'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { findCommand } from '../src/command-tree.ts'
import { commandHelp } from '../src/frame/help.ts'
import { startFailure } from '../src/start-failure.ts'
import { type Ended, run } from './support/run.ts'

const program = fileURLToPath(new URL('../bin/samsa.mjs', import.meta.url))
const home = process.cwd()
const folder = mkdtempSync(join(tmpdir(), 'samsa-cli-'))
const other: Server = createServer()
let takenPort = ''

/** `TAKEN` is the port that somebody listens on, `HERE` the folder. */
function wordsOf(line: string): readonly string[] {
  return line.split(' ').map(told)
}

/** As a process of its own. */
function started(line: string): Promise<Ended> {
  return new Promise((resolve) => {
    const child = execFile(process.execPath, [program, ...wordsOf(line)], (_, stdout, stderr) =>
      resolve({ code: child.exitCode ?? -1, stdout, stderr }),
    )
  })
}

function told(text: string): string {
  return text.replaceAll('TAKEN', takenPort).replaceAll('HERE', folder)
}

beforeAll(async () => {
  process.chdir(folder)
  writeFileSync(join(folder, 'file'), '')
  mkdirSync(join(folder, 'folder'))
  writeFileSync(join(folder, 'two.properties'), 'process.roles=broker,controller\nnode.id=1\n')
  writeFileSync(join(folder, 'one.properties'), loneNodeProperties({ logDir: join(folder, 'new') }))
  await new Promise<void>((resolve) => other.listen(0, 'localhost', resolve))
  takenPort = String((other.address() as AddressInfo).port)
})

afterAll(() => {
  process.chdir(home)
  other.close()
  rmSync(folder, { recursive: true })
})

test.each<[string, number, string]>([
  [
    'dev -d file',
    1,
    'samsa dev: cannot keep data in HERE/file: there is a file of that name, not a folder. Choose another folder with --data.',
  ],
  [
    'dev -d file/below',
    1,
    'samsa dev: cannot keep data in HERE/file/below: a part of the path is a file, not a folder. Choose another folder with --data.',
  ],
  [
    'dev -o log.dirs=HERE/file',
    1,
    'samsa dev: cannot keep data in HERE/file: there is a file of that name, not a folder. Choose another folder with log.dirs.',
  ],
  [
    'dev --ready-file missing/ready',
    1,
    'samsa dev: cannot write the ready file HERE/missing/ready: its folder does not exist. Choose another with --ready-file.',
  ],
  [
    'dev --ready-file folder',
    1,
    'samsa dev: cannot write the ready file HERE/folder: there is a folder of that name. Choose another with --ready-file.',
  ],
  [
    'broker start missing.properties',
    2,
    'samsa broker start: cannot read missing.properties: there is no such file. See samsa broker start --help.',
  ],
  [
    'broker start a.properties b.properties',
    2,
    "samsa broker start: Unexpected argument 'b.properties'. See samsa broker start --help.",
  ],
  ['broker start', 2, 'samsa broker start: FILE is missing. See samsa broker start --help.'],
  [
    'broker start -c two.properties',
    1,
    `samsa broker start: Missing required configuration "controller.listener.names" which has no default value.
samsa broker start: two.properties starts no node as it is; samsa broker start --help shows a file that does.`,
  ],
  [
    'broker start -c one.properties --log-level warn',
    1,
    'samsa broker start: HERE/new is not formatted. Add --format, which formats new log directories first.',
  ],
  [
    'broker start -c one.properties --log-level warn --format -o listeners=PLAINTEXT://localhost:TAKEN,CONTROLLER://localhost:0',
    1,
    'samsa broker start: port TAKEN on localhost is in use: stop the other program, or choose another port in listeners.',
  ],
  [
    'broker start -c one.properties --log-level warn --format -o listeners=PLAINTEXT://192.0.2.1:9092,CONTROLLER://localhost:0',
    1,
    'samsa broker start: 192.0.2.1 is no address of this machine: listen on all of its addresses, listeners=PLAINTEXT://:9092, and tell clients 192.0.2.1 in advertised.listeners.',
  ],
  [
    'broker start -c one.properties --log-level warn --format -o controller.quorum.voters=1@localhost:19093,2@localhost:29093',
    1,
    'samsa broker start: node 1 is new, and one of several. Say with --cluster-id which cluster it is of, the same for all of them; samsa storage random-uuid prints an id.',
  ],
  [
    'dev -o num.partitions=x',
    1,
    'samsa dev: Invalid value x for configuration num.partitions: Not a number of type INT; it takes a whole number from 1 to 2147483647 (-o)',
  ],
  [
    'dev --port 65536',
    2,
    'samsa dev: --port wants a port from 0 to 65535, got "65536". See samsa dev --help.',
  ],
  [
    'config explain num.partitons',
    1,
    'samsa config explain: there is no key num.partitons: did you mean num.partitions?',
  ],
  [
    'config explain no-such-key',
    1,
    'samsa config explain: there is no key no-such-key: samsa config explain lists all.',
  ],
  ['consume', 2, 'samsa consume: TOPIC is missing. See samsa consume --help.'],
  [
    'produce a b',
    1,
    'samsa produce: there is no file b. Values are piped in: echo b | samsa produce a',
  ],
  [
    'consume a -b localhost:x',
    2,
    'samsa consume: --bootstrap-server wants HOST:PORT of one broker, got "localhost:x". See samsa consume --help.',
  ],
  [
    'consume a -b localhost:1',
    1,
    'samsa consume: no broker answers at localhost:1. Start one with samsa dev, or name another with --bootstrap-server.',
  ],
  [
    'consume a -b a:1,9',
    2,
    'samsa consume: --bootstrap-server wants HOST:PORT of one broker between commas, got "9". See samsa consume --help.',
  ],
  [
    'dev --prot 1',
    2,
    "samsa dev: Unknown option '--prot'. Did you mean --port? See samsa dev --help.",
  ],
  ['dev --data=', 2, 'samsa dev: --data is empty: give a folder. See samsa dev --help.'],
  ['dev --port', 2, 'samsa dev: --port N: the value is missing. See samsa dev --help.'],
  ['dev -p -d x', 2, 'samsa dev: -p N: the value is missing. See samsa dev --help.'],
  [
    'topic describe -t -dashed',
    2,
    'samsa topic describe: -t TOPIC: the value is missing. If it is "-dashed", say --topic=-dashed. See samsa topic describe --help.',
  ],
  [
    'topic alter a --replica-assignment 1',
    2,
    'samsa topic alter: --replica-assignment needs --partitions: how many there are to be in all. See samsa topic alter --help.',
  ],
  ['version extra', 2, "samsa version: Unexpected argument 'extra'. See samsa version --help."],
  [
    'storage random-uuid extra',
    2,
    "samsa storage random-uuid: Unexpected argument 'extra'. See samsa storage random-uuid --help.",
  ],
  [
    'dump file',
    2,
    'samsa dump: The name of file does not say what it is: say KIND before it. See samsa dump --help.',
  ],
  [
    'dump .',
    1,
    'samsa dump: . is a folder: name files in it, or check all of them with samsa log verify.',
  ],
  [
    'log verify folder',
    1,
    'samsa log verify: there are no partitions in folder. Name a directory of log.dirs, or the folder of one partition.',
  ],
  ['storage bogus', 2, 'samsa: there is no command "storage bogus". See samsa storage --help.'],
  [
    'storage ifno',
    2,
    'samsa: there is no command "storage ifno". Did you mean samsa storage info? See samsa storage --help.',
  ],
  [
    'consum x',
    2,
    'samsa: there is no command "consum x". Did you mean samsa consume? See samsa --help.',
  ],
  [
    'get topics',
    2,
    'samsa: there is no command "get topics". Did you mean samsa topic list? See samsa --help.',
  ],
  [
    'config set a=b',
    2,
    'samsa: there is no command "config set a=b". Did you mean samsa config alter? See samsa config --help.',
  ],
  [
    '-b localhost:1 topic list',
    2,
    'samsa: the command comes first, its options behind it. See samsa --help.',
  ],
  [
    'consume a --from-beginning --from end',
    2,
    'samsa consume: --from-beginning and --from exclude each other. See samsa consume --help.',
  ],
  [
    'config altr --broker 1 ssl.key.password=hunter2',
    2,
    'samsa: there is no command "config altr". Did you mean samsa config alter? See samsa config --help.',
  ],
  [
    'config alter --broker 1 ssl.key.password= hunter2',
    2,
    'samsa config alter: a change wants KEY=VALUE, in one argument: put it in quotes. See samsa config alter --help.',
  ],
  [
    'topic list -b alice:hunter2@localhost',
    2,
    'samsa topic list: --bootstrap-server wants HOST:PORT, without an @. A login goes into the file of --command-config. See samsa topic list --help.',
  ],
  [
    'dev -o ssl.key.password hunter2',
    2,
    'samsa dev: Unexpected argument, not shown because it may be a secret. Put a value with spaces in quotes. See samsa dev --help.',
  ],
  [
    'consume a -n 5',
    2,
    "samsa consume: Unknown option '-n'. Did you mean --count? See samsa consume --help.",
  ],
  ['bogus', 2, 'samsa: there is no command "bogus". See samsa --help.'],
  ['help bogus', 2, 'samsa: there is no command "bogus". See samsa --help.'],
  [
    'storage info -c missing.properties',
    2,
    'samsa storage info: cannot read missing.properties: there is no such file. See samsa storage info --help.',
  ],
])('samsa %s ends with %i and a sentence', async (words, code, sentence) => {
  const ended = await run(wordsOf(words))
  expect(ended).toEqual({ code, stdout: '', stderr: `${told(sentence)}\n` })
})

test.each<[string, number, string]>([
  [
    'dev -d data -p TAKEN -o samsa.http.address=',
    1,
    'samsa dev: port TAKEN on localhost is in use: stop the other program, or choose another with --port.',
  ],
  [
    'dev -d other -o listeners=PLAINTEXT://localhost:TAKEN,CONTROLLER://localhost:0 -o samsa.http.address=',
    1,
    'samsa dev: port TAKEN on localhost is in use: stop the other program, or choose another port in listeners.',
  ],
  ['dev --bogus', 2, "samsa dev: Unknown option '--bogus'. See samsa dev --help."],
])('samsa %s, as a process, ends with %i and a sentence', async (words, code, sentence) => {
  expect(await started(words)).toEqual({ code, stdout: '', stderr: `${told(sentence)}\n` })
})

test.each([
  ['topic consume x', 'consume'],
  ['topic rm x', 'topic delete'],
  ['cluster health', 'status'],
])('samsa %s, as other tools have it, is answered with %s', async (line, meant) => {
  expect((await run(wordsOf(line))).stderr).toContain(`Did you mean samsa ${meant}? `)
})

test('control characters of names do not reach the terminal', async () => {
  for (const argv of [
    ['topic', 'a\u001b[31m'],
    ['topic', 'list', '-o', 'a\u001b[31m'],
  ]) {
    expect((await run(argv)).stderr).toContain(String.raw`a\u001b[31m`)
  }
})

test('what could not start has made no folder', () => {
  expect(readdirSync(folder).sort()).toEqual(['file', 'folder', 'one.properties', 'two.properties'])
})

test.each<[string, number, readonly string[]]>([
  ['broker --help', 0, ['broker start ']],
  ['storage --help', 0, ['storage format ', 'storage info ', 'storage random-uuid ']],
  ['help storage', 0, ['storage format ', 'storage info ', 'storage random-uuid ']],
  ['help storage info', 0, ['Usage: samsa storage info -c FILE']],
  ['storage', 2, ['storage format ', 'storage info ', 'storage random-uuid ']],
  ['dev --help', 0, ['trace, debug, info, warn (default), error, fatal']],
  ['broker start --help', 0, ['trace, debug, info (default), warn, error, fatal']],
])('samsa %s ends with %i and lists what there is', async (words, code, parts) => {
  const ended = await run(wordsOf(words))
  expect(ended.code).toBe(code)
  // Lines are broken where the longest option leaves no more room.
  const shown = ended.stdout.replaceAll(/\n {20,}/g, ' ')
  expect(parts.filter((part) => !shown.includes(part))).toEqual([])
})

test.each([
  [60, 60],
  [80, 80],
  [300, 100],
  [undefined, 100],
])('on a terminal of %s columns help has lines of at most %i', async (columns, longest) => {
  const { entry } = findCommand(['consume'])!
  const help = commandHelp('consume', '', await entry.load(), columns)
  const [explained = ''] = help.split('Examples:')
  const lengths = explained.split('\n').map((line) => line.length)
  expect(Math.max(...lengths)).toBeLessThanOrEqual(longest)
  expect(Math.max(...lengths)).toBeGreaterThan(longest - 10)
})

test('a folder where nobody can make one is refused instead of tried for ever', async ({
  skip,
}) => {
  skip(process.platform !== 'linux', 'there is no /proc')
  expect(await run(['dev', '-p', '0', '-d', '/proc/none/data'])).toEqual({
    code: 1,
    stdout: '',
    stderr:
      'samsa dev: cannot keep data in /proc/none/data: its folder does not exist. Choose another folder with --data.\n',
  })
})

test('a port that only the system may listen on is told with what to do', () => {
  const config = loneNodeConfig({ logDir: folder, host: 'localhost', port: 80 })
  const message = 'listen on localhost:80: listen EACCES: permission denied 127.0.0.1:80'
  expect(startFailure(new NetError('NET_PERMISSION', message), config, 80)).toMatchObject({
    message:
      "port 80 on localhost is kept for the system's own services: choose another with --port.",
  })
})
