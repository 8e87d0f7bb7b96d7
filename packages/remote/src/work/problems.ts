import { BrokerError, type Clock, type Logger } from '@samsa/base'

export interface TierProblem {
  readonly kind:
    | 'metadata-unavailable'
    | 'metadata-lost'
    | 'store'
    | 'copy'
    | 'delete'
    | 'segments-missing'
    | 'records-lost'
    | 'unknown-topic'
  /** The partition's name, unless the problem concerns the node. */
  readonly partition: string | undefined
  /** Says what is wrong and what to do. */
  readonly message: string
  readonly sinceMs: number
}

export class TierError extends BrokerError {
  override readonly name = 'TierError'
  readonly code: 'REMOTE_FOREIGN_OBJECTS' | 'REMOTE_TASK_FAILED'

  constructor(message: string, code: TierError['code'] = 'REMOTE_TASK_FAILED') {
    super(message)
    this.code = code
  }
}

/** A job must wait for something that is expected soon. It is retried, and is not reported as a problem. */
export class NotYetError extends TierError {}

export const codeOf = (error: unknown): unknown => (error as { code?: unknown } | undefined)?.code

/** Whether an object exists, but is corrupt or has an unsupported format. */
export const isUnreadableObject = (error: unknown): boolean =>
  String(codeOf(error)).startsWith('REMOTE_OBJECT_')

/** Sets one problem's message, or ends the problem. */
export type Report = (message: string | undefined) => void

/** The current problems of a node. Each is logged when it begins and when it ends. */
export class Problems {
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #current = new Map<Report, TierProblem>()

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock
    this.#logger = logger
  }

  reporter(kind: TierProblem['kind'], partition?: string): Report {
    const fields = partition === undefined ? { kind } : { kind, partition }
    const report: Report = (message) => {
      const before = this.#current.get(report)
      if (message === undefined) {
        if (this.#current.delete(report))
          this.#logger.log('info', 'a problem with tiered storage has ended', fields)
        return
      }
      if (before === undefined) this.#logger.log('warn', message, fields)
      const sinceMs = before?.sinceMs ?? this.#clock.wallMs()
      this.#current.set(report, { kind, partition, message, sinceMs })
    }
    return report
  }

  list(): readonly TierProblem[] {
    return [...this.#current.values()]
  }
}
