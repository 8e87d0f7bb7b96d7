import { type ChildProcess, execFile, spawnSync } from 'node:child_process'
import { realpathSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('../../../', import.meta.url))
const client = fileURLToPath(new URL('client.ts', import.meta.url))
const OUTPUT_BYTES_MAX = 16 * 1024 * 1024

/** Returns why Docker cannot be used on this machine, or undefined if it can. */
export function whyNoDocker(): string | undefined {
  for (const words of [['version'], ['compose', 'version'], ['buildx', 'version']]) {
    const { status, error } = spawnSync('docker', words)
    if (error !== undefined) return 'docker is not installed'
    if (status !== 0)
      return `docker ${words.join(' ')} failed: the daemon is not running or a plugin is missing`
  }
  return undefined
}

export interface ComposedOptions {
  /** The Compose file, relative to `docker/`. */
  readonly file: string
  /** The project name, which isolates its containers, network and volumes. */
  readonly name: string
  /** Values for the Compose file's variables, mainly ports. */
  readonly variables: Readonly<Record<string, number>>
  /** Bootstrap servers for clients on the host. */
  readonly onHost: string
  /** Bootstrap servers for clients in the containers' network. */
  readonly inNetwork: string
}

/** A Compose project started from one of the files in `docker/`. */
export class Composed {
  readonly #options: ComposedOptions
  readonly #env: NodeJS.ProcessEnv

  constructor(options: ComposedOptions) {
    this.#options = options
    const variables = Object.entries(options.variables).map(([key, value]) => [key, String(value)])
    this.#env = { ...process.env, ...Object.fromEntries(variables) }
  }

  container(service: string): string {
    return `${this.#options.name}-${service}-1`
  }

  volume(name: string): string {
    return `${this.#options.name}_${name}`
  }

  compose(...words: readonly string[]): Promise<string> {
    const { file, name } = this.#options
    return this.docker('compose', '-f', `docker/${file}`, '-p', name, ...words)
  }

  docker(...words: readonly string[]): Promise<string> {
    return this.#run('docker', words)
  }

  /** Runs the test client on the host. `onSpawn` receives the process, so that the caller can stop it. */
  onHost(words: readonly string[], begun?: (process: ChildProcess) => void): Promise<string> {
    return this.#run(process.execPath, [client, this.#options.onHost, ...words], begun)
  }

  /** Runs the test client in a container on the nodes' network. */
  inNetwork(words: readonly string[]): Promise<string> {
    const kafkajs = realpathSync(`${root}node_modules/kafkajs`)
    const mounts = [`${client}:/client/client.ts:ro`, `${kafkajs}:/client/node_modules/kafkajs:ro`]
    return this.docker(
      ...['run', '--rm', '--network', `${this.#options.name}_default`],
      ...mounts.flatMap((mount) => ['--volume', mount]),
      ...['--entrypoint', 'node', 'samsa', '/client/client.ts', this.#options.inNetwork, ...words],
    )
  }

  #run(
    file: string,
    words: readonly string[],
    begun?: (process: ChildProcess) => void,
  ): Promise<string> {
    return new Promise((resolve, reject) => {
      const options = { cwd: root, env: this.#env, maxBuffer: OUTPUT_BYTES_MAX }
      const child = execFile(file, words, options, (error, stdout, stderr) => {
        if (error === null) resolve(stdout.trim())
        else reject(new Error(`${file} ${words.join(' ')}: ${stderr}${stdout}`, { cause: error }))
      })
      begun?.(child)
    })
  }
}
