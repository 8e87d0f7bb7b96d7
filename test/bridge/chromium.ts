import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Readable, Writable } from 'node:stream'
import { endProcess } from '../support/end-process.ts'

const FLAGS = [
  '--headless',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--no-proxy-server',
  '--remote-debugging-pipe',
  ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
]

export const hasChromium = (): boolean => spawnSync('chromium', ['--version']).status === 0

interface Reply {
  readonly id?: number
  readonly result?: unknown
  readonly error?: { readonly message: string }
}

/** One tab of a headless Chromium, driven through the DevTools protocol. It can reach only 127.0.0.1. */
export class Chromium implements AsyncDisposable {
  readonly #profile = mkdtempSync(join(tmpdir(), 'samsa-chromium-'))
  readonly #child: ChildProcess
  readonly #replies: PromiseWithResolvers<unknown>[] = []
  #sessionId: string | undefined

  /** `ports` gives the port of 127.0.0.1 that stands for a documented address, such as `localhost:8080`. */
  constructor(ports: Readonly<Record<string, string>> = {}) {
    const rules = Object.entries(ports).map(([address, port]) => `MAP ${address} 127.0.0.1:${port}`)
    const own = [
      `--host-resolver-rules=${[...rules, 'MAP * ~NOTFOUND', 'EXCLUDE 127.0.0.1'].join(', ')}`,
      `--user-data-dir=${this.#profile}`,
    ]
    this.#child = spawn('chromium', [...FLAGS, ...own, 'about:blank'], {
      stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'],
    })
    let unparsed = ''
    ;(this.#child.stdio[4] as Readable).setEncoding('utf8').on('data', (text: string) => {
      const messages = (unparsed + text).split('\0')
      unparsed = messages.pop()!
      for (const { id = -1, result, error } of messages.map((it) => JSON.parse(it) as Reply)) {
        if (error === undefined) this.#replies[id]?.resolve(result)
        else this.#replies[id]?.reject(new Error(error.message))
      }
    })
  }

  async open(url: string): Promise<void> {
    this.#sessionId = undefined
    const { targetId } = await this.#send<{ targetId: string }>('Target.createTarget', { url })
    const { sessionId } = await this.#send<{ sessionId: string }>('Target.attachToTarget', {
      targetId,
      flatten: true,
    })
    this.#sessionId = sessionId
  }

  async evaluate(expression: string): Promise<unknown> {
    const { result } = await this.#send<{ result: { value?: unknown } }>('Runtime.evaluate', {
      expression,
      returnByValue: true,
    })
    return result.value
  }

  /** Returns a PNG image. */
  async screenshot(): Promise<Buffer> {
    const { data } = await this.#send<{ data: string }>('Page.captureScreenshot', {})
    return Buffer.from(data, 'base64')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await endProcess(this.#child, 'SIGTERM')
    rmSync(this.#profile, { recursive: true, force: true, maxRetries: 10 })
  }

  #send<Result>(method: string, params: object): Promise<Result> {
    const reply = Promise.withResolvers<unknown>()
    const message = {
      id: this.#replies.push(reply) - 1,
      method,
      params,
      sessionId: this.#sessionId,
    }
    ;(this.#child.stdio[3] as Writable).write(`${JSON.stringify(message)}\0`)
    return reply.promise as Promise<Result>
  }
}
