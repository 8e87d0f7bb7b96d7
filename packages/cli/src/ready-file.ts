import { access, constants, rename, stat, unlink, writeFile } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { addressText } from '@samsa/base'
import type { RunningNode, StaticConfig } from '@samsa/broker'
import { tlsListeners } from './client-listener.ts'
import { isNotFound, systemError } from './system-error.ts'

interface ReadyCluster {
  readonly bootstrap: string
  readonly nodes: readonly RunningNode[]
}

/** JSON for supervisors and tests about a node that serves: it is there for as long as the node is. */
export class ReadyFile {
  readonly #path: string

  private constructor(path: string) {
    this.#path = path
  }

  /**
   * Takes away what an earlier run left, and makes sure before anything starts that the file can be
   * written. Rejects with `CommandError`.
   */
  static async prepare(path: string): Promise<ReadyFile> {
    const file = new ReadyFile(resolve(path))
    await file.#attempt(async () => {
      const folder = dirname(file.#path)
      await access(folder, constants.W_OK)
      if ((await stat(file.#path).catch(() => undefined))?.isDirectory() === true) {
        throw Object.assign(new Error('it is a folder'), { code: 'EISDIR' })
      }
    })
    await file.remove()
    return file
  }

  /**
   * pid, nodeId, clusterId, listeners by name, http where that is on, dataDirs and startupMs (since the
   * process began); tlsListeners where there are any; of a cluster also bootstrap and nodes.
   * Written beside and renamed, so that whoever sees the file sees all of it.
   */
  async write(
    node: RunningNode,
    config: StaticConfig,
    startupMs: number,
    cluster?: ReadyCluster,
  ): Promise<void> {
    const all = cluster && { bootstrap: cluster.bootstrap, nodes: cluster.nodes.map(described) }
    const secured = tlsListeners(config)
    const tls = secured.length > 0 && { tlsListeners: secured }
    const content = { pid: process.pid, ...described(node), ...tls, startupMs, ...all }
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
      throw systemError(error, what, 'Choose another with --ready-file.')
    }
  }
}

function described({ addresses, clusterId, httpAddress, logDirs, nodeId }: RunningNode): object {
  const listeners = Object.fromEntries(
    [...addresses].map(([name, address]) => [name, addressText(address)]),
  )
  const http = httpAddress && addressText(httpAddress)
  return { nodeId, clusterId, listeners, http, dataDirs: logDirs }
}
