import { DiskError } from '@samsa/base'
import type { Disk, DiskDone, FileDescriptor, OpenMode, SyncClass } from '@samsa/base'

/**
 * Wraps a disk so that syncs can be blocked or failed, and logs syncs and renames in order. All other calls pass
 * through.
 */
export class HeldDisk {
  readonly disk: Disk
  /**
   * A log of the disk calls so far, such as `sync FILE`, `rename FROM TO` and `syncDirectory DIR`. Paths are
   * shortened to their base names.
   */
  readonly events: string[] = []
  isHolding = false
  isSyncFailing = false
  #held: (() => void)[] = []

  constructor(below: Disk) {
    const paths = new Map<FileDescriptor, string>()
    const overridden: Partial<Disk> = {
      open: async (path: string, mode: OpenMode) => {
        const file = await below.open(path, mode)
        paths.set(file, path)
        return file
      },
      rename: async (from, to) => {
        await below.rename(from, to)
        this.events.push(`rename ${last(from)} ${last(to)}`)
      },
      syncDirectory: async (path) => {
        await below.syncDirectory(path)
        this.events.push(`syncDirectory ${last(path)}`)
      },
      datasync: (file, syncClass, done) =>
        this.#sync(below, paths.get(file) ?? '', file, syncClass, done),
    }
    this.disk = new Proxy(below, {
      get: (target, name) => {
        const own = overridden[name as keyof Disk]
        if (own !== undefined) return own
        const value: unknown = Reflect.get(target, name)
        return typeof value === 'function' ? (value.bind(target) as unknown) : value
      },
    })
  }

  get heldCount(): number {
    return this.#held.length
  }

  /** Resumes the blocked disk syncs and stops blocking new ones. */
  release(): void {
    this.isHolding = false
    const held = this.#held
    this.#held = []
    for (const go of held) go()
  }

  #sync(
    below: Disk,
    path: string,
    file: FileDescriptor,
    syncClass: SyncClass,
    done: DiskDone,
  ): void {
    const go = (): void => {
      if (this.isSyncFailing) {
        done(new DiskError('DISK_IO', 'sync', path, 'fault injected by the test'))
        return
      }
      below.datasync(file, syncClass, (error) => {
        this.events.push(`sync ${syncClass} ${last(path)}`)
        done(error)
      })
    }
    if (this.isHolding) this.#held.push(go)
    else go()
  }
}

const last = (path: string): string => path.slice(path.lastIndexOf('/') + 1)
