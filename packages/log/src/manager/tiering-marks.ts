import type { LogEnvironment } from '../environment.ts'
import { readMetaProperties, writeMetaProperties } from '../meta/meta-properties.ts'
import type { Log } from '../partition/log.ts'
import type { OpenDirectory } from './open-directory.ts'

/**
 * Keeps Samsa builds without tiered storage from opening the log directories. Such a build raises each log start offset
 * to the first local segment, which deletes the remote records. A log can become tiered at any time, so the directories
 * are marked for as long as a broker runs with tiering. After a clean shutdown, they stay marked only if a log is tiered.
 */
export class TieringMarks {
  readonly #environment: LogEnvironment
  readonly #isEnabled: boolean
  readonly #marks: Map<OpenDirectory, boolean>
  /** After a failed start, the logs passed to `close` are not all that the directories have. */
  #areLogsLoaded = false
  #hasWarned = false

  constructor(
    environment: LogEnvironment,
    directories: readonly OpenDirectory[],
    isEnabled = false,
  ) {
    this.#environment = environment
    this.#isEnabled = isEnabled
    this.#marks = new Map(directories.map((it) => [it, it.meta.needsTiering === true]))
  }

  /** Call it once the logs are loaded, and then periodically: a full disk must not prevent a start, so it never rejects. */
  async markIfEnabled(): Promise<void> {
    this.#areLogsLoaded = true
    if (this.#isEnabled) await this.#write(true)
  }

  async close(logs: readonly Log[]): Promise<void> {
    if (this.#areLogsLoaded) await this.#write(logs.some(({ config }) => config.isTiered))
  }

  async #write(needsTiering: boolean): Promise<void> {
    const { disk, logger } = this.#environment
    for (const [directory, isMarked] of this.#marks) {
      const { path, isOffline } = directory
      if (isMarked === needsTiering || isOffline) continue
      try {
        // The mount point of a disk that was unmounted meanwhile must stay unformatted.
        const meta = await readMetaProperties(disk, path)
        if (meta === undefined) continue
        await writeMetaProperties(disk, path, { ...meta, needsTiering })
        this.#marks.set(directory, needsTiering)
      } catch (error) {
        const message = 'failed to record in meta.properties whether tiered storage is in use'
        logger.log(this.#hasWarned ? 'debug' : 'warn', message, { path, error })
        this.#hasWarned = true
      }
    }
  }
}
