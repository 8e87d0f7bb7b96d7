/** Applications in Python, Go and Java. They run as processes, through `samsa fault-test`. */
import { createHash } from 'node:crypto'
import { rmSync } from 'node:fs'
import { mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, delimiter, dirname, join } from 'node:path'
import { cache } from '../../peers/cache.ts'
import { fastStartOptions, installKafka, javaExecutable } from '../../peers/kafka.ts'
import { installPeer } from '../../peers/releases.ts'
import { runProgram } from '../../peers/run-program.ts'
import type { Program } from './program.ts'

const here = import.meta.dirname

function pipeline(guarantee: string, command: readonly string[]): readonly string[] {
  return ['--input', 'orders', '--output', 'invoices', '--guarantee', guarantee, '--', ...command]
}

/** The path is fixed, so that Go links the program only if it is stale. */
async function buildGo(): Promise<string> {
  const program = join(here, '../../../node_modules/.cache/go/billing')
  await runProgram('go', ['build', '-buildvcs=false', '-o', program, '.'], {
    cwd: join(here, 'go'),
  })
  return program
}

function jdkTool(name: string): string {
  return join(dirname(javaExecutable), name)
}

/** Returns the command. Every seed starts a JVM, so the client's classes come from a class data archive. */
async function buildJava(): Promise<readonly string[]> {
  const jars = (await installKafka()).classPath.split(delimiter)
  const [client, logging] = ['kafka-clients-', 'slf4j-api-'].map((name) =>
    jars.find((jar) => basename(jar).startsWith(name))!,
  ) as [string, string]
  const libraries = [client, logging].join(delimiter)
  const source = join(here, 'Billing.java')
  const hash = createHash('sha256')
    .update(libraries)
    .update(await readFile(source))
    .digest('hex')
  const archiveIn = (directory: string): string =>
    `-XX:SharedArchiveFile=${join(directory, 'client.jsa')}`
  const built = await cache.install(`billing-java-${hash.slice(0, 8)}`, async (directory) => {
    const fastStart = fastStartOptions.map((option) => `-J${option}`)
    await runProgram(jdkTool('javac'), [...fastStart, '-cp', libraries, '-d', directory, source])
    const entries = await runProgram(jdkTool('jar'), [...fastStart, 'tf', client])
    const classes = entries.match(/^org\/apache\/kafka\/(?!shaded|clients\/admin).+(?=\.class)/gm)!
    const list = join(directory, 'classes.txt')
    await writeFile(list, `${classes.join('\n')}\n`)
    const dump = ['-Xshare:dump', `-XX:ExtraSharedClassListFile=${list}`, archiveIn(directory)]
    await runProgram(javaExecutable, [...dump, '-cp', libraries])
  })
  const options = [...fastStartOptions, '-Xmx128m', '-XX:-UsePerfData', archiveIn(built)]
  return [javaExecutable, ...options, '-cp', [libraries, built].join(delimiter), 'Billing']
}

/** Returns the command of shop.py, with a directory for its databases. */
async function prepareShop(): Promise<readonly string[]> {
  const directory = await mkdtemp(join(tmpdir(), 'samsa-fault-shop-'))
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }))
  return [join(await installPeer('python'), 'bin/python'), join(here, 'shop.py'), directory]
}

function toShell(command: readonly string[]): string {
  return command.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(' ')
}

export const commandPrograms: Readonly<Record<string, Program>> = {
  'librdkafka-store': {
    bug: 'Offsets are stored automatically, while a thread does the work.',
    outcomes: ['committed-early'],
    cause: /enable\.auto\.offset\.store=false/,
    async prepare(version) {
      const python = join(await installPeer('python'), 'bin/python')
      return pipeline('at-least-once', [python, join(here, 'billing.py'), version])
    },
  },
  'librdkafka-unawaited': {
    bug: 'Automatic commits, 5 s apart, do not wait for delivery reports.',
    outcomes: ['committed-early'],
    seedsMax: 3,
    cause: /delivery report/,
    prepare: async (version) =>
      pipeline('at-least-once', [...(await prepareShop()), 'forward', version]),
  },
  'librdkafka-swallowed-error': {
    bug: 'A failed send is awaited but ignored, and the next automatic commit is up to 5 s away.',
    outcomes: ['committed-early'],
    seedsMax: 3,
    cause: /delivery report/,
    prepare: async (version) =>
      pipeline('at-least-once', [...(await prepareShop()), 'await', version]),
  },
  'librdkafka-sqlite': {
    bug: 'A crash between the insert and the commit repeats the insert.',
    outcomes: ['repeated'],
    seedsMax: 3,
    cause: /Make the work idempotent/,
    async prepare(version) {
      const shop = await prepareShop()
      const ends = ['--input', 'orders', '--stored', toShell([...shop, 'stored'])]
      return [...ends, '--guarantee', 'exactly-once', '--', ...shop, 'store', version]
    },
  },
  'librdkafka-outbox': {
    bug: 'Rows leave the outbox after flush, which also returns if a send has failed.',
    outcomes: ['lost', 'no-progress'],
    seedsMax: 3,
    cause: /as sent only after/,
    async prepare(version) {
      const shop = await prepareShop()
      const ends = ['--submit', toShell([...shop, 'submit']), '--output', 'invoices']
      const timeout = version === 'faulty' ? ['--timeout', '5s'] : []
      return [...ends, ...timeout, '--guarantee', 'at-least-once', '--', ...shop, 'relay', version]
    },
  },
  'franz-go-parallel': {
    bug: 'Parallel work commits its highest offset.',
    outcomes: ['committed-early'],
    cause: /wait for the work.*CommitRecords/,
    prepare: async (version) => pipeline('at-least-once', [await buildGo(), 'parallel', version]),
  },
  'franz-go-transactions': {
    bug: 'The offsets are committed outside the transaction, before its end.',
    outcomes: ['committed-early'],
    cause: /outside the transaction.*NewGroupTransactSession/,
    prepare: async (version) =>
      pipeline('exactly-once', [await buildGo(), 'transactions', version]),
  },
  'java-transactions': {
    bug: 'The offsets are committed outside the transaction, after its end.',
    outcomes: ['repeated'],
    cause: /outside the transaction.*sendOffsetsToTransaction/,
    prepare: async (version) => pipeline('exactly-once', [...(await buildJava()), version]),
  },
}
