import { Completion, leaderEpoch, offset, silentLogger, Wheel } from '@samsa/base'
import type {
  CoordinatorRecord,
  CoordinatorRecordPosition,
  ShardContext,
  ShardState,
  WriteOperation,
} from '../../src/runtime/operation.ts'
import { Shard } from '../../src/runtime/shard.ts'
import { TimelineMap } from '../../src/runtime/timeline-map.ts'
import { ManualClock } from '@samsa/testkit/by-hand'
import { ScriptedLog, textOf } from './scripted-log.ts'

/** A minimal coordinator state for tests: strings by key. */
export class TextState implements ShardState {
  readonly texts: TimelineMap<string, string>
  readonly context: ShardContext<TextState>
  readonly places: CoordinatorRecordPosition[] = []
  isActive = false

  constructor(context: ShardContext<TextState>) {
    this.context = context
    this.texts = new TimelineMap(context.registry)
  }

  replay(record: CoordinatorRecord, place: CoordinatorRecordPosition): void {
    const { key, value } = textOf(record)
    this.places.push(place)
    if (value === null) this.texts.delete(key)
    else this.texts.set(key, value)
  }

  /**
   * Stores a transaction's outcome as an ordinary key and value, so that tests can read it and see it rolled back
   * like any other.
   */
  replayMarker(producerId: number, isCommitted: boolean): void {
    this.texts.set(`producer ${producerId}`, isCommitted ? 'committed' : 'aborted')
  }

  *onLoaded(): Generator<void, void> {
    yield
    this.isActive = true
  }

  onMetadata(): void {}

  onClosed(): void {
    this.isActive = false
  }

  latest(): Record<string, string> {
    return Object.fromEntries(this.texts.entries())
  }

  committed(): Record<string, string> {
    return Object.fromEntries(this.texts.entriesAt(this.context.registry.committedEpoch))
  }
}

/** Runs all of the coordinator partition's startup steps synchronously. */
export function start(shard: Shard<TextState>, endOffset: number = 0): void {
  for (const _turn of shard.start(offset(endOffset))) continue
}

export const COMMIT_TIMEOUT_MS = 5000

export interface TextShard {
  readonly shard: Shard<TextState>
  readonly log: ScriptedLog
  readonly clock: ManualClock
  readonly wheel: Wheel
  /** Returns how many times the coordinator partition has asked to be reloaded from its log. */
  readonly outOfStep: () => number
}

export function textShard(
  log: ScriptedLog = new ScriptedLog(),
  isLoaded: boolean = true,
): TextShard {
  const clock = new ManualClock()
  const wheel = new Wheel(clock)
  let outOfStepCount = 0
  const shard = new Shard<TextState>(0, leaderEpoch(3), (context) => new TextState(context), {
    log,
    clock,
    wheel,
    logger: silentLogger,
    commitTimeoutMs: () => COMMIT_TIMEOUT_MS,
    onUnexpectedOffset: () => outOfStepCount++,
  })
  if (isLoaded) start(shard)
  return { shard, log, clock, wheel, outOfStep: () => outOfStepCount }
}

/** The outcome of a write operation in a test. Its value is undefined until the response arrives. */
export interface OperationOutcome {
  readonly name: string
  value: string | undefined
  /** True once the operation has taken effect, which lets its connection start the next request. */
  hasTakenEffect: boolean
}

/**
 * Submits a write operation to the coordinator partition and tracks its outcome. When the response arrives, adds
 * the operation's name to the given list.
 */
export function submitOperation(
  shard: Shard<TextState>,
  operation: WriteOperation<TextState, string>,
  responded: string[] = [],
): OperationOutcome {
  const { effect, response } = shard.write(operation)
  const { name } = operation
  const outcome: OperationOutcome = { name, value: undefined, hasTakenEffect: effect === undefined }
  effect?.whenSettled(
    () => (outcome.hasTakenEffect = true),
    (error) => (outcome.value = `broken: ${error.message}`),
  )
  const onResponse = (value: string): void => {
    outcome.value = value
    responded.push(name)
  }
  if (response instanceof Completion) {
    response.whenSettled(onResponse, (error) => onResponse(`broken: ${error.message}`))
  } else onResponse(response)
  return outcome
}

/** Builds a test operation that writes the given records and responds with "NAME done". */
export function writing(
  name: string,
  records: readonly CoordinatorRecord[],
  options: { readonly isAtomic?: boolean } = {},
): WriteOperation<TextState, string> {
  return {
    name,
    decide: () => ({ records, response: `${name} done`, ...options }),
    errorResponse: (errorCode) => `${name} refused ${errorCode}`,
  }
}
