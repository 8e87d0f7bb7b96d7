import { access, constants, rename, stat, unlink, writeFile } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { addressText } from '@samsa/base'
import type { RunningNode, StaticConfig } from '@samsa/broker'
import { tlsListeners } from './client-listener.ts'
import { isNotFound, systemError } from '../frame/system-error.ts'

interface ReadyCluster {
  readonly bootstrap: string
  readonly nodes: readonly RunningNode[]
}

/** A JSON file that describes a running node or service to supervisors and tests. It exists while the process serves clients. */
export class ReadyFile {
  readonly #path: string

  private constructor(path: string) {
    this.#path = path
  }

  /**
   * Runs before the node starts: deletes a ready file left by an earlier run and checks that the path is writable.
   * Without a path there is no ready file. Rejects with `CommandError`.
   */
  static async prepare(path: string | undefined): Promise<ReadyFile | undefined> {
    if (path === undefined) return undefined
    const file = new ReadyFile(resolve(path))
    await file.#attempt(async () => {
      const directory = dirname(file.#path)
      await access(directory, constants.W_OK)
      if ((await stat(file.#path).catch(() => undefined))?.isDirectory() === true) {
        throw Object.assign(new Error('it is a directory'), { code: 'EISDIR' })
      }
    })
    await file.remove()
    return file
  }

  /**
   * Writes a node's ready file, with pid, nodeId, clusterId, listeners by name, dataDirs and startupMs (since process
   * start). Adds http, tlsListeners and services if they apply, and bootstrap and nodes for a cluster.
   */
  async write(
    node: RunningNode,
    config: StaticConfig,
    startupMs: number,
    {
      cluster,
      services,
    }: { readonly cluster?: ReadyCluster; readonly services?: object | undefined } = {},
  ): Promise<void> {
    const all = cluster && { bootstrap: cluster.bootstrap, nodes: cluster.nodes.map(describeNode) }
    const secured = tlsListeners(config)
    const tls = secured.length > 0 && { tlsListeners: secured }
    await this.writeFields({ ...describeNode(node), ...tls, startupMs, ...all, services })
  }

  /** Writes the pid and the given fields through a temporary file, so that readers never see a partial file. */
  async writeFields(fields: object): Promise<void> {
    const content = { pid: process.pid, ...fields }
    const draft = `${this.#path}.${process.pid}.tmp`
    await this.#attempt(async () => {
      await writeFile(draft, `${JSON.stringify(content)}\n`)
      await rename(draft, this.#path)
    })
  }

  async remove(): Promise<void> {
    await this.#attempt(async () => {
      await unlink(this.#path).catch((error: unknown) => {
        if (!isNotFound(error)) throw error
      })
    })
  }

  async #attempt(task: () => Promise<void>): Promise<void> {
    try {
      await task()
    } catch (error) {
      const what = `cannot write the ready file ${this.#path}`
      throw systemError(error, what, 'Choose another path with --ready-file.')
    }
  }
}

function describeNode({ addresses, clusterId, httpAddress, logDirs, nodeId }: RunningNode): object {
  const listeners = Object.fromEntries(
    [...addresses].map(([name, address]) => [name, addressText(address)]),
  )
  const http = httpAddress && addressText(httpAddress)
  return { nodeId, clusterId, listeners, http, dataDirs: logDirs }
}
