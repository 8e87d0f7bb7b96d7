import { execFile } from 'node:child_process'
import { chmod, mkdtemp, rm } from 'node:fs/promises'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { freePorts } from '../../support/free-ports.ts'

/** The directory of the scripts that run databases, S3, a schema registry and Apache's worker with Debezium. */
export const ecosystemKit: string | undefined = process.env['SAMSA_ECOSYSTEM_KIT']
export const NO_KIT = 'SAMSA_ECOSYSTEM_KIT is not set'

export type DatabaseName = 'postgres' | 'mysql' | 'mariadb'

export interface DatabaseInfo {
  readonly url: string
  readonly host: string
  readonly port: number
  readonly user: string
  readonly password: string
  readonly database: string
  /** A command that reads SQL from its standard input. */
  readonly client: readonly string[]
}

interface PeerInfos extends Record<DatabaseName, DatabaseInfo> {
  connect: { readonly url: string; readonly pid: number; readonly ready_ms: number }
  mirror: { readonly pid: number; readonly ready_ms: number }
  registry: { readonly url: string }
  s3: {
    readonly url: string
    readonly region: string
    readonly accessKey: string
    readonly secretKey: string
  }
}

export interface PeerOptions {
  /** The peer's own keys or flags. */
  readonly config?: Readonly<Record<string, string | number>>
  /** The Kafka cluster of `connect`, or the source of `mirror`. */
  readonly bootstrap?: string
  /** The target of `mirror`. */
  readonly target?: string
}

export interface PeerControls {
  /** The path of the peer's log file. */
  readonly log: string
  /** The peer's directory. A database keeps its files in `data` below it. */
  readonly directory: string
  /** Stops the peer cleanly, and keeps its data. */
  stop(): Promise<void>
  kill(): Promise<void>
  /** Starts a stopped peer again on the same port, with changes to its config. */
  start(config?: PeerOptions['config']): Promise<void>
  stats(): Promise<{ readonly rss_mb: number; readonly cpu_seconds: number }>
  /** Kills the peer, and deletes its data. */
  remove(): Promise<void>
}

export type Peer<Name extends keyof PeerInfos> = PeerInfos[Name] & PeerControls
export type Database = Peer<DatabaseName>

const run = promisify(execFile)

/** Starts a peer on a free port. Its first start on a machine installs it. */
export async function startPeer<Name extends keyof PeerInfos>(
  name: Name,
  options: PeerOptions = {},
): Promise<Peer<Name>> {
  const directory = await mkdtemp(join(tmpdir(), `samsa-${name}-`))
  // Under root, PostgreSQL runs as another user.
  await chmod(directory, 0o755)
  const port = await findPorts(name === 's3' ? 8 : 1)
  const call = async (verb: string, ...flags: string[]): Promise<unknown> => {
    const { stdout } = await run(join(ecosystemKit!, 'peer'), [
      name,
      verb,
      '--dir',
      directory,
      ...flags,
    ])
    return JSON.parse(stdout.trim().split('\n').at(-1)!)
  }
  const start = (config: PeerOptions['config']) => {
    const keys = Object.entries({ ...options.config, ...config }).flatMap(([key, value]) => [
      '--config',
      `${key}=${value}`,
    ])
    const clusters = (['bootstrap', 'target'] as const).flatMap((flag) =>
      options[flag] === undefined ? [] : [`--${flag}`, options[flag]],
    )
    return call('start', '--port', String(port), '--timeout', '280', ...clusters, ...keys)
  }
  const info = await start({}).catch(async (error: unknown) => {
    await rm(directory, { recursive: true, force: true })
    throw error
  })
  const controls: Omit<PeerControls, 'log'> = {
    directory,
    stop: async () => void (await call('stop')),
    kill: async () => {
      await call('kill')
      // MySQL does not start while the process ID in this file exists, even if it is now another process's.
      await rm(join(directory, 'data', 'socket.lock'), { force: true })
    },
    start: async (config) => void (await start(config)),
    stats: () => call('stats') as ReturnType<PeerControls['stats']>,
    remove: async () => void (await call('kill', '--remove')),
  }
  return { ...(info as Peer<Name>), ...controls }
}

/** Returns the first of `count` free ports in a row. */
async function findPorts(count: number): Promise<number> {
  for (;;) {
    const [first] = await freePorts(1)
    const others = Array.from({ length: count - 1 }, (_, index) => isFree(first! + index + 1))
    if ((await Promise.all(others)).every(Boolean)) return first!
  }
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
  })
}

/** Runs statements through the database's own client, each in its own transaction. Returns rows as lines with tabs. */
export async function runSql(database: DatabaseInfo, sql: string): Promise<string> {
  const [command, ...args] = database.client
  const flags = database.url.startsWith('postgres')
    ? ['-qAtX', '-F', '\t', '-v', 'ON_ERROR_STOP=1']
    : ['--batch', '--skip-column-names', '--default-character-set=utf8mb4']
  const running = run(command!, [...args, ...flags], { maxBuffer: 256 << 20 })
  // The client exits before it reads its input if the database is down, and its exit code reports that.
  running.child.stdin!.on('error', () => {}).end(sql)
  return (await running).stdout.trimEnd()
}
