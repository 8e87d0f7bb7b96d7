import { spawn, spawnSync, type ChildProcess } from 'node:child_process'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'
import { whyKafkaIsMissing } from '../../peers/kafka.ts'
import { endProcess } from '../end-process.ts'
import { eventually } from '../eventually.ts'
import { spawnExporter } from '../exporter-process.ts'
import { programs } from '../samsa-server.ts'
import type { ServiceProcess } from '../service-process.ts'
import type { Command, Fence } from './fences.ts'

const peers = join(import.meta.dirname, '../../peers/main.ts')

/** Matches the documented commands that start a Samsa node and keep running until it is stopped. */
const startsNode = /^samsa (dev|broker start)\b/
/** Matches commands that work on the log directories of a stopped node. */
const needsStoppedNode = /^samsa (log (verify|repair)|storage)\b/
const DOCUMENTED = 'localhost:9092'
const DOCUMENTED_HTTP = 'localhost:9404'
const DOCUMENTED_EXPORTER = 'localhost:9308'
const DOCUMENTED_SERVICES = { bridge: 'localhost:8080', registry: 'localhost:8081' }
const COMMAND_MS_MAX = 60_000

/**
 * Simulates a user following a docs page: runs its commands in order in a temporary directory, and starts a node if
 * the page does not start one. The page's ports are replaced with free ones.
 */
export class DocumentReader {
  readonly folder: string
  readonly #readyFile: string
  readonly #environment: NodeJS.ProcessEnv
  #node: ChildProcess | undefined
  #exporter: ServiceProcess | undefined
  #nodeOutput: string
  #bootstrap: string
  #http: string
  #services: Readonly<Record<string, { readonly url: string }>> = {}
  #printed: string

  constructor() {
    this.folder = mkdtempSync(join(tmpdir(), 'samsa-documents-'))
    this.#readyFile = join(this.folder, '.ready.json')
    const tools = join(this.folder, '.tools')
    mkdirSync(tools)
    const samsa = join(tools, 'samsa')
    writeFileSync(samsa, `#!/bin/sh\nexec "${process.execPath}" "${programs.bundle}" "$@"\n`)
    chmodSync(samsa, 0o755)
    this.#environment = { ...process.env, PATH: `${tools}:${process.env['PATH']}` }
    this.#node = undefined
    this.#nodeOutput = ''
    this.#bootstrap = DOCUMENTED
    this.#http = DOCUMENTED_HTTP
    this.#printed = ''
  }

  /** Saves an example config from a docs page as a file, with its listener ports replaced by 0. */
  save(name: string, { text }: Fence): void {
    writeFileSync(join(this.folder, name), text.replaceAll(/(\/\/[^:\s]*):\d+/g, '$1:0'))
  }

  /** Runs a command. Returns its exit code and output if it fails, otherwise undefined. */
  async type({ line, text }: Command): Promise<string | undefined> {
    const typed = text
      .replace(/^npx -y pnpm@12 start\b/, 'samsa dev')
      .replaceAll(/\bnpx (-y pnpm@12 )?samsa\b/g, 'samsa')
    if (startsNode.test(typed)) return this.#startNode(typed)
    if (needsStoppedNode.test(typed)) await this.#stopNode()
    else if (this.#node === undefined) await this.#startNode('samsa dev')
    if (typed.startsWith('samsa exporter ')) return this.#startExporter(typed)
    const shell = ['-eo', 'pipefail', '-c', this.#replaced(typed)]
    const { status, stdout, stderr } = spawnSync('bash', shell, {
      cwd: this.folder,
      env: { ...this.#environment, SAMSA_BOOTSTRAP_SERVERS: this.#bootstrap },
      encoding: 'utf8',
      timeout: COMMAND_MS_MAX,
    })
    this.#printed += stdout
    if (status !== 0) return `line ${line}: ${text}: exit ${status}\n${stdout}${stderr}`
    return undefined
  }

  takePrinted(): string {
    const printed = this.#printed
    this.#printed = ''
    return printed
  }

  async close(): Promise<void> {
    await this.#exporter?.[Symbol.asyncDispose]()
    await this.#stopNode()
    rmSync(this.folder, { recursive: true, force: true })
  }

  #replaced(text: string): string {
    const withServices = Object.entries(DOCUMENTED_SERVICES).reduce((result, [name, address]) => {
      const url = this.#services[name]?.url
      return url === undefined ? result : result.replaceAll(address, new URL(url).host)
    }, text)
    return withServices
      .replaceAll(DOCUMENTED, this.#bootstrap)
      .replaceAll(DOCUMENTED_HTTP, this.#http)
      .replaceAll(DOCUMENTED_EXPORTER, this.#exporter?.listeners['metrics'] ?? DOCUMENTED_EXPORTER)
      .replaceAll(/(?<!samsa )\bkafka-[a-z-]+(?= )/g, `"${process.execPath}" "${peers}" tool $&`)
  }

  async #startNode(text: string): Promise<undefined> {
    await this.#stopNode()
    rmSync(this.#readyFile, { force: true })
    const isDev = text.startsWith('samsa dev')
    const command = `exec ${text.replace(/ --port \d+/, '')}${isDev ? ' --port 0' : ''} --ready-file .ready.json`
    const node = spawn('bash', ['-c', command], { cwd: this.folder, env: this.#environment })
    this.#node = node
    this.#nodeOutput = ''
    for (const stream of [node.stdout, node.stderr]) {
      stream.setEncoding('utf8').on('data', (chunk: string) => (this.#nodeOutput += chunk))
    }
    const ready = await eventually(`"${text}" is ready`, () => {
      if (node.exitCode !== null)
        throw new Error(`${text}: exit ${node.exitCode}\n${this.#nodeOutput}`)
      if (!existsSync(this.#readyFile)) return undefined
      return JSON.parse(readFileSync(this.#readyFile, 'utf8')) as {
        listeners: Record<string, string>
        http?: string
        services?: Record<string, { url: string }>
      }
    })
    this.#bootstrap = ready.listeners['PLAINTEXT'] ?? ''
    this.#http = ready.http ?? DOCUMENTED_HTTP
    this.#services = ready.services ?? {}
  }

  async #startExporter(text: string): Promise<undefined> {
    await this.#exporter?.[Symbol.asyncDispose]()
    const flags = this.#replaced(text).replaceAll("'", '').split(/ +/).slice(2)
    this.#exporter = await spawnExporter(flags)
  }

  async #stopNode(): Promise<void> {
    const node = this.#node
    this.#node = undefined
    if (node !== undefined) await endProcess(node, 'SIGTERM')
  }
}

/** Returns the first program in the command's pipeline that is not available on this machine, if any. */
export function missingTool({ text }: Command): string | undefined {
  const tools = text.split('|').map((part) => /^\s*([\w-]+)/.exec(part)?.[1] ?? '')
  return tools.find((tool) => {
    if (['', 'samsa', 'npx'].includes(tool)) return false
    if (tool.startsWith('kafka-')) return whyKafkaIsMissing() !== undefined
    return spawnSync('sh', ['-c', `command -v ${tool}`]).status !== 0
  })
}
