import type { BrokerError, Uuid } from '@samsa/base'

/**
 * State of a log directory in use. The first failure takes it and all its logs offline, because a disk that has
 * failed once is not trusted again until a restart.
 */
export class DirectoryState {
  readonly path: string
  readonly id: Uuid
  failure: BrokerError | undefined
  /** Whether partition directories were created or renamed since the last sync of the log directory. */
  isDirty: boolean
  readonly #members: Set<DirectoryMember>

  constructor(path: string, id: Uuid) {
    this.path = path
    this.id = id
    this.failure = undefined
    this.isDirty = false
    this.#members = new Set()
  }

  get isOffline(): boolean {
    return this.failure !== undefined
  }

  join(member: DirectoryMember): void {
    this.#members.add(member)
  }

  leave(member: DirectoryMember): void {
    this.#members.delete(member)
  }

  /** Takes the log directory offline. Only the first failure is recorded. */
  fail(error: BrokerError): void {
    if (this.failure !== undefined) return
    this.failure = error
    for (const member of this.#members) member.onDirectoryFailed(error)
  }
}

export interface DirectoryMember {
  onDirectoryFailed(error: BrokerError): void
}
