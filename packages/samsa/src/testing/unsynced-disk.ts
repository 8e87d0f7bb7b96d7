import { type DiskDone, type FileDescriptor, queueMicrotask, type SyncClass } from '@samsa/base'
import { NodeDisk } from '@samsa/base/node'

/**
 * A disk that skips fsync, for files that need not survive a power loss. Killing the process still loses nothing,
 * because the OS has the written data.
 */
export class UnsyncedDisk extends NodeDisk {
  override datasync(_file: FileDescriptor, _class: SyncClass, done: DiskDone): void {
    queueMicrotask(() => done(null))
  }

  override syncDirectory(): Promise<void> {
    return Promise.resolve()
  }
}
