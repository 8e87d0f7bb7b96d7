import { BrokerError } from '@samsa/base'

/** A reason within a sentence: it may be the message of another error, with an end of its own. */
const reason = (why: string): string => why.replace(/[.?]$/, '')

/** A record of the metadata log that this release cannot read or write. */
export class MetadataRecordError extends BrokerError {
  override readonly name = 'MetadataRecordError'
  readonly code = 'METADATA_RECORD'

  constructor(why: string, options?: ErrorOptions) {
    super(
      `A metadata record cannot be read or written: ${reason(why)}. If a newer release wrote it, ` +
        'start that release.',
      options,
    )
  }
}

/** A batch of the metadata log or of a snapshot that is not what its format says. */
export class MetadataBatchError extends BrokerError {
  override readonly name = 'MetadataBatchError'
  readonly code = 'METADATA_BATCH'
  readonly source: string
  readonly baseOffset: number

  constructor(source: string, baseOffset: number, why: string, options?: ErrorOptions) {
    super(
      `${source}: the batch at offset ${baseOffset} cannot be read: ${reason(why)}. Restore the ` +
        'file from a copy, or from another node of the quorum.',
      options,
    )
    this.source = source
    this.baseOffset = baseOffset
  }
}

/** Whether the batch is sound, and holds what this release does not know: to read it again is of no use. */
export function isOfNewerRelease(error: unknown): error is MetadataBatchError {
  return error instanceof MetadataBatchError && error.cause instanceof MetadataRecordError
}

/** More records than one batch holds, where they must be in one. */
export class RaftBatchTooLargeError extends BrokerError {
  override readonly name = 'RaftBatchTooLargeError'
  readonly code = 'RAFT_BATCH_TOO_LARGE'

  constructor(sizeBytes: number, sizeBytesMax: number) {
    super(
      `${sizeBytes} bytes of metadata records do not fit one batch of ${sizeBytesMax}: split the ` +
        'request.',
    )
  }
}

/** A file of the quorum (`quorum-state`, a `.checkpoint`) is not what its format says. */
export class RaftFileFormatError extends BrokerError {
  override readonly name = 'RaftFileFormatError'
  readonly code = 'RAFT_FILE_FORMAT'
  readonly path: string

  constructor(path: string, why: string, options?: ErrorOptions) {
    super(`${path} cannot be read: ${reason(why)}. Restore it from a copy.`, options)
    this.path = path
  }
}

/** The node is not the only voter of the quorum that its directory or configuration names. */
export class RaftVotersError extends BrokerError {
  override readonly name = 'RaftVotersError'
  readonly code = 'RAFT_VOTERS'

  constructor(self: string, voters: readonly string[], remedy: string) {
    const are =
      voters.length === 1 ? 'voter of the metadata quorum is' : 'voters of the metadata quorum are'
    super(`The ${are} ${voters.join(', ')}, and this node is ${self}. ${remedy}.`)
  }
}

/** Records were to be appended by a node that does not lead the quorum (any more). */
export class RaftNotLeaderError extends BrokerError {
  override readonly name = 'RaftNotLeaderError'
  readonly code = 'RAFT_NOT_LEADER'

  constructor(epoch: number, currentEpoch: number) {
    super(
      `This node does not lead the metadata quorum in epoch ${epoch}; the quorum is in epoch ` +
        `${currentEpoch}. Send the request to the controller that leads now.`,
    )
  }
}

/** What was committed is gone from a majority of the voters, or they have used an epoch twice. */
export class RaftDataLostError extends BrokerError {
  override readonly name = 'RaftDataLostError'
  readonly code = 'RAFT_DATA_LOST'

  constructor(path: string, why: string, markName: string, options?: ErrorOptions) {
    super(
      `${path}: ${reason(why)}. A controller was probably restored from an older copy, and this node stops ` +
        'because it has metadata that the leader lacks. To go on without that metadata, move this folder out ' +
        'of the log directory and start the node: it fetches the log again. To go back to it instead, stop all ' +
        `nodes, remove ${path}/${markName}, and replace the folder on every other node with a copy of this one.`,
      options,
    )
  }
}

/** The metadata log can no longer be written. */
export class RaftLogFailedError extends BrokerError {
  override readonly name = 'RaftLogFailedError'
  readonly code = 'RAFT_LOG_FAILED'

  constructor(path: string, why: string, options?: ErrorOptions) {
    super(
      `${path}: the metadata log cannot be written (${why}); the node stops. Mend the disk and ` +
        'start it again.',
      options,
    )
  }
}
