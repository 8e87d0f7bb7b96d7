import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { offset } from '@samsa/base'
import {
  isReported,
  type LogConfig,
  type LogManager,
  type LogSources,
  type PartitionLog,
} from '@samsa/log'
import { offsetFileName } from '../../src/files/names.ts'
import { batchOf, sequenced } from '../support/batches.ts'
import { assignmentsOf, config, Directories } from '../support/directories.ts'
import { append } from '../support/log-calls.ts'
import { TOPIC_ID } from '../support/log-fixture.ts'
import { appendAsCoordinator, markerOf, transactional } from '../support/transactions.ts'

export const tiered: LogConfig = {
  ...config,
  isTiered: true,
  retentionMs: -1,
  localRetentionMs: -1,
}

/** A log manager with one tiered partition, which is the only replica. */
export class TieredNode implements AsyncDisposable {
  readonly directories: Directories
  manager!: LogManager
  log!: PartitionLog

  private constructor(directories: Directories) {
    this.directories = directories
  }

  /** Starts a node whose log has closed segments at 0, 10, 20 and 30, in epochs 0 to 3, unless it is to be empty. */
  static async start(
    content: 'filled' | 'empty' = 'filled',
    logConfig: LogConfig = tiered,
  ): Promise<TieredNode> {
    const node = new TieredNode(await Directories.make())
    await node.open(logConfig)
    for (let at = 0; content === 'filled' && at < 40; at += 10) {
      const timestamp = 1000 + at
      await append(node.log, sequenced(at / 2, 5, { timestamp }), { leaderEpoch: at / 10 })
      await append(node.log, batchOf({ count: 5, timestamp }), { leaderEpoch: at / 10 })
      await node.log.roll()
    }
    await node.log.flush('flush')
    return node
  }

  /** Starts a node with a transaction from offset 0, which is only in remote storage, to its abort marker at 2. */
  static async startWithAbort(): Promise<TieredNode> {
    const node = await TieredNode.start('empty')
    await appendAsCoordinator(node.log, transactional(9))
    await node.log.roll()
    await append(node.log, batchOf())
    await node.log.roll()
    await appendAsCoordinator(node.log, markerOf(9, 'abort'))
    await node.log.roll()
    await append(node.log, batchOf())
    await node.offload(1)
    return node
  }

  async open(
    logConfig: LogConfig = tiered,
    metadata: { isOnlyReplica?: boolean } = {},
    sources: Partial<LogSources> = {},
  ): Promise<PartitionLog> {
    const { fixture, paths } = this.directories
    this.manager = await fixture.openManager({ directories: paths })
    await this.manager.load(() => logConfig, assignmentsOf(metadata))
    this.manager.start({
      brokerEpoch: () => 5,
      highWatermark: (log) => log.logEndOffset,
      ...sources,
    })
    const { directoryId } = this.manager.directories[0]!.meta
    this.log = await this.manager.getOrCreate('t', TOPIC_ID, 0, logConfig, {
      isNew: true,
      directoryId,
    })
    return this.log
  }

  async retain(change: Partial<LogConfig>): Promise<void> {
    this.manager.updateConfig('t', { ...tiered, ...change })
    await this.manager.runRetention()
    this.manager.updateConfig('t', tiered)
  }

  markCopied(endOffset: number): void {
    const last = offset(endOffset - 1)
    this.log.tier.setCopyCheck((wantedEnd) => wantedEnd)
    this.log.tier.setHighestRemoteOffset(last, this.log.epochForOffset(last))
  }

  /** Deletes the local segments below this offset, as if they had been copied. */
  async offload(endOffset: number): Promise<void> {
    this.markCopied(endOffset)
    await this.retain({ localRetentionBytes: 0 })
  }

  /** The log start offset, the local log start offset and the log end offset. */
  get offsets(): readonly number[] {
    return [this.log.logStartOffset, this.log.localLogStartOffset, this.log.logEndOffset]
  }

  /** The leader epochs, as `epoch@startOffset`. */
  get epochs(): string {
    return this.log.tier.leaderEpochs.map((it) => `${it.epoch}@${it.startOffset}`).join(' ')
  }

  get lost(): readonly (readonly number[])[] {
    return this.manager.lostRecords
      .of('t-0')
      .filter(isReported)
      .map(({ from, to }) => [from, to])
  }

  /** The path of a segment's file, given its base offset and suffix, or of another file of the partition. */
  path(name: string | number, suffix: string = '.log'): string {
    return join(this.log.path, typeof name === 'string' ? name : offsetFileName(name, suffix))
  }

  pathsEndingIn(suffix: string): string[] {
    return readdirSync(this.log.path)
      .filter((name) => name.endsWith(suffix))
      .map((name) => this.path(name))
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.directories[Symbol.asyncDispose]()
  }
}
