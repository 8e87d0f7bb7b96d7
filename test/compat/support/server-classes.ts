import { execFile } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'

/** What starts fastest. */
const quickly: readonly string[] = ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1']
/** Else a JVM says that it does without an archive. */
const quietly: readonly string[] = ['-Xlog:disable', '-Xlog:all=error:stderr']

/**
 * Apache Kafka's classes as a JVM keeps them for its later starts, which then take half as long. The first
 * server that ends in order leaves them with the kit's jars, and they go with those.
 */
export class ServerClasses {
  readonly #path: string
  /** What the server that starts now is to leave; undefined when there is an archive already. */
  readonly #made: string | undefined

  private constructor(folder: string) {
    this.#path = join(folder, 'server.jsa')
    const made = join(folder, `server-${randomUUID()}.jsa`)
    this.#made = existsSync(this.#path) ? undefined : made
  }

  static async of(kit: string): Promise<ServerClasses> {
    const { stdout } = await promisify(execFile)(join(kit, 'kafka'), ['home'])
    return new ServerClasses(stdout.trim())
  }

  /** Whether the server has to end in order, to leave the archive. */
  get isBeingMade(): boolean {
    return this.#made !== undefined
  }

  /** Of a JVM that uses the archive, where there is one. */
  get options(): readonly string[] {
    return [...quickly, ...quietly, `-XX:SharedArchiveFile=${this.#path}`]
  }

  /** Of a server, which makes the archive where there is none. */
  get serverOptions(): readonly string[] {
    if (this.#made === undefined) return this.options
    return [...quickly, ...quietly, `-XX:ArchiveClassesAtExit=${this.#made}`]
  }

  /** Once the server has ended; one that was killed has left nothing, or half of it. */
  async keep(hasEndedInOrder: boolean): Promise<void> {
    if (this.#made === undefined || !existsSync(this.#made)) return
    await (hasEndedInOrder ? rename(this.#made, this.#path) : rm(this.#made))
  }
}
