import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { freePortPair } from '../support/free-ports.ts'

export interface Sample {
  readonly metric: Readonly<Record<string, string>>
  readonly value: readonly [atSeconds: number, value: string]
}

/** A real Prometheus from SAMSA_ECOSYSTEM_KIT, which scrapes every second. */
export class Prometheus implements AsyncDisposable {
  readonly #kit: string
  readonly #directory = mkdtempSync(join(tmpdir(), 'samsa-prometheus-'))
  #url = ''

  private constructor(kit: string) {
    this.#kit = kit
  }

  static async start(kit: string, jobs: readonly object[]): Promise<Prometheus> {
    const prometheus = new Prometheus(kit)
    const file = join(prometheus.#directory, 'prometheus.yml')
    const global = { scrape_interval: '1s', evaluation_interval: '1s' }
    writeFileSync(file, JSON.stringify({ global, scrape_configs: jobs }))
    const port = String(await freePortPair())
    // The kit requires a target, but the config file replaces it.
    const options = ['--port', port, '--target', 'unused', '--config', `config.file=${file}`]
    const { stdout } = await prometheus.#run('start', ...options)
    prometheus.#url = (JSON.parse(stdout) as { url: string }).url
    return prometheus
  }

  /** Rejects if Prometheus cannot evaluate the expression. */
  async query(expression: string): Promise<readonly Sample[]> {
    const response = await fetch(
      `${this.#url}/api/v1/query?query=${encodeURIComponent(expression)}`,
    )
    const { data, error } = (await response.json()) as {
      data?: { result: Sample[] }
      error?: string
    }
    if (data === undefined) throw new Error(`${expression}: ${error}`)
    return data.result
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#run('kill').finally(() => rmSync(this.#directory, { recursive: true, force: true }))
  }

  #run(...args: readonly string[]): Promise<{ readonly stdout: string }> {
    const directory = join(this.#directory, 'peer')
    return promisify(execFile)(join(this.#kit, 'peer'), ['prometheus', ...args, '--dir', directory])
  }
}
