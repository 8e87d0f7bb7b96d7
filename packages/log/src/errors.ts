import { BrokerError } from '@samsa/base'

/** A directory of this name belongs to another topic: one that was deleted and made again. */
export class LogTopicIdMismatchError extends BrokerError {
  override readonly name = 'LogTopicIdMismatchError'
  readonly code = 'LOG_TOPIC_ID_MISMATCH'
  readonly path: string

  constructor(path: string, found: string, wanted: string) {
    super(
      `${path} belongs to topic id ${found}, not ${wanted}: the topic was deleted and made again. ` +
        'Delete the old partition first.',
    )
    this.path = path
  }
}

/** A small file of a log directory is not what its format says. */
export class LogFileFormatError extends BrokerError {
  override readonly name = 'LogFileFormatError'
  readonly code = 'LOG_FILE_FORMAT'
  readonly path: string
  readonly why: string

  constructor(path: string, why: string) {
    super(
      `${path} cannot be read: ${why}. Restore it from a copy, or remove it to start without it.`,
    )
    this.path = path
    this.why = why
  }
}

/** `meta.properties` is not what its format says: without it nobody knows whose the directory is. */
export class MetaPropertiesError extends BrokerError {
  override readonly name = 'MetaPropertiesError'
  readonly code = 'LOG_META_PROPERTIES'
  readonly path: string

  constructor(path: string, why: string) {
    super(
      `${path} cannot be read: ${why}. Restore it from a copy, or move it away and run samsa storage ` +
        'format: where there is data it formats nothing, and tells what the file should say.',
    )
    this.path = path
  }
}

/** `meta.properties` names another cluster or node than the configuration. */
export class LogDirectoryIdentityError extends BrokerError {
  override readonly name = 'LogDirectoryIdentityError'
  readonly code = 'LOG_DIRECTORY_IDENTITY'
  readonly path: string

  constructor(path: string, what: string, found: string, wanted: string) {
    super(
      `${path} was formatted for ${what} ${found}, not ${wanted}. Point log.dirs at the right ` +
        'directory, or correct the configuration.',
    )
    this.path = path
  }
}

/** A log directory without `meta.properties`. */
export class LogDirectoryUnformattedError extends BrokerError {
  override readonly name = 'LogDirectoryUnformattedError'
  readonly code = 'LOG_DIRECTORY_UNFORMATTED'
  readonly path: string

  constructor(path: string) {
    super(`${path} is not formatted. Run: samsa storage format -c FILE --cluster-id ID`)
    this.path = path
  }
}

/** A log directory is empty, and was not when the node last ran. */
export class LogDirectoryAwayError extends BrokerError {
  override readonly name = 'LogDirectoryAwayError'
  readonly code = 'LOG_DIRECTORY_AWAY'
  readonly path: string

  constructor(path: string, directoryId: string) {
    super(
      `${path} was a log directory when the node last ran, and is empty or missing: its partitions stay ` +
        'offline. Mount its disk and start the node again. What is lost for good is given up with ' +
        `samsa.lost.log.dirs=${directoryId}`,
    )
    this.path = path
  }
}

/** Batches of magic 0 or 1, which Samsa does not read: cutting them off would lose them. */
export class LogOldFormatError extends BrokerError {
  override readonly name = 'LogOldFormatError'
  readonly code = 'LOG_OLD_FORMAT'
  readonly path: string

  constructor(path: string, position: number, magic: number) {
    super(
      `${path} holds a message of format ${magic} at byte ${position}; only format 2 (Kafka 0.11 ` +
        'and later) is read. Copy the topic with a Kafka broker first.',
    )
    this.path = path
  }
}

/** The log is closed, deleted, or its directory is lost. */
export class LogOfflineError extends BrokerError {
  override readonly name = 'LogOfflineError'
  readonly code = 'LOG_OFFLINE'

  constructor(partition: string, why: string, options?: ErrorOptions) {
    super(`${partition} is offline: ${why}. Mend the disk and restart the node.`, options)
  }
}

/** A folder that is in use is not there any more. */
export class LogFolderGoneError extends LogOfflineError {
  constructor(path: string, options?: ErrorOptions) {
    super(path, 'it was removed, or its disk unmounted, while the node was running', options)
  }
}

/** What one of several logs of a partition holds. */
export interface LogExtent {
  readonly path: string
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly sizeBytes: number
}

function extentText({ path, logStartOffset, logEndOffset, sizeBytes }: LogExtent): string {
  return `${path} (offsets ${logStartOffset} to ${logEndOffset - 1}, ${sizeBytes} bytes)`
}

/** A replica stays offline because no folder is known to be it. The log manager has logged that at start. */
export abstract class LogWithheldError extends BrokerError {}

/** Several log directories have a folder of one partition, and the metadata does not decide between them. */
export class LogRivalsError extends LogWithheldError {
  override readonly name = 'LogRivalsError'
  readonly code = 'LOG_RIVALS'

  constructor(partition: string, logs: readonly LogExtent[]) {
    super(
      `${partition} is offline: it has several folders, ${logs.map(extentText).join(' and ')}. If other ` +
        'brokers have replicas of it, start them, and it is copied from their leader. Otherwise stop the node, ' +
        'move all folders but one out of the log directories, and start it again.',
    )
  }
}

/** A partition's folder is not here, and its records may be somewhere else. */
export class LogFolderMissingError extends LogWithheldError {
  override readonly name = 'LogFolderMissingError'
  readonly code = 'LOG_FOLDER_MISSING'

  /** `paths` are strays and future logs. */
  static leftover(partition: string, paths: readonly string[]): LogFolderMissingError {
    return new LogFolderMissingError(
      `${partition} is offline: it has no folder, but records of it are in ${paths.join(' and ')}, which may ` +
        'be outdated or incomplete. If other brokers have the partition, start them, and it is copied from ' +
        `their leader. Otherwise stop the node and rename the folder to ${partition} to serve those records, ` +
        'or move it out of the log directories to start empty.',
    )
  }

  /** `paths` are folders of the partition in other directories. */
  static away(
    partition: string,
    directory: string,
    directoryId: string,
    paths: readonly string[],
  ): LogFolderMissingError {
    const others = paths.length === 0 ? '' : ` ${paths.join(' and ')} may lack records.`
    return new LogFolderMissingError(
      `${partition} is offline: it may be in ${directory}, which is away.${others} Put that directory back ` +
        'into log.dirs and start the node again. If it is permanently lost, start the node once with ' +
        `samsa.lost.log.dirs=${directoryId}`,
    )
  }
}

/** A partition cannot be copied to another log directory; it stays in use where it lies. */
export class LogCopyError extends BrokerError {
  override readonly name = 'LogCopyError'
  readonly code = 'LOG_COPY_FAILED'

  constructor(partition: string, to: string, why: string) {
    super(
      `${partition} is not copied to ${to} for now: ${why}. It is tried again; order it back to where ` +
        'it lies to give up.',
    )
  }
}

/** Work that has to wait for something that the disk is not to blame for; nothing was lost. */
export abstract class LogPostponedError extends BrokerError {}

/** There is no room for what should be written. */
export class LogDiskFullError extends LogPostponedError {
  override readonly name = 'LogDiskFullError'
  readonly code = 'LOG_DISK_FULL'

  constructor(what: string, options?: ErrorOptions) {
    super(
      `${what} has to wait, the disk is full. What was acknowledged is kept; free some space and it ` +
        'goes on by itself.',
      options,
    )
  }
}

/** The process or the machine has as many files open as it may. */
export class LogTooManyFilesError extends LogPostponedError {
  override readonly name = 'LogTooManyFilesError'
  readonly code = 'LOG_TOO_MANY_FILES'

  constructor(what: string, options?: ErrorOptions) {
    super(
      `${what} has to wait, too many files are open. It is tried again; allow the process more of them ` +
        '(ulimit -n) if this comes back.',
      options,
    )
  }
}

/** Where a partition's folder should be lies something else, which is left alone. */
export class LogPlaceTakenError extends LogPostponedError {
  override readonly name = 'LogPlaceTakenError'
  readonly code = 'LOG_PLACE_TAKEN'
  readonly path: string

  /** `twin` is the name that the file system takes for the same. */
  constructor(path: string, twin?: string) {
    super(
      twin === undefined
        ? `${path} is no partition's folder, and stands where one should be. Move it away; the partition is ` +
            'then made by itself.'
        : `${path} cannot be created: the file system ignores case, and ${twin} exists. Delete the topic and ` +
            'use a name that differs in more than case, or put log.dirs on a case-sensitive file system.',
    )
    this.path = path
  }
}

/** A node cannot go on without its metadata log, nor without any place for its partitions. */
export class LogDirectoriesLostError extends BrokerError {
  override readonly name = 'LogDirectoriesLostError'
  readonly code = 'LOG_DIRECTORIES_LOST'
  readonly path: string

  constructor(path: string, holdsMetadata: boolean, cause: Error) {
    const which = holdsMetadata ? 'which holds the metadata log' : 'the last of the log directories'
    super(`${path}, ${which}, is lost: ${cause.message}`, { cause })
    this.path = path
  }
}

/** A batch that does not hold what its header says. */
export class LogCorruptBatchError extends BrokerError {
  override readonly name = 'LogCorruptBatchError'
  readonly code = 'LOG_CORRUPT_BATCH'
  readonly path: string
  readonly position: number

  constructor(path: string, position: number, why: string, options?: ErrorOptions) {
    super(
      `${path}: the batch at byte ${position} is corrupt (${why}). Fetch the partition again from a ` +
        'copy, or stop the node and take the batch out: samsa log repair',
      options,
    )
    this.path = path
    this.position = position
  }
}

/** Another replica does not give what a log with a corrupt batch needs; the log is as it was. */
export class LogMendError extends BrokerError {
  override readonly name = 'LogMendError'
  readonly code = 'LOG_CORRUPT_BATCH'

  constructor(partition: string, why: string) {
    super(`${partition} keeps its corrupt batch, and is tried again later: ${why}`)
  }
}

/** A bad batch within the metadata log, before whole ones: cutting it off would lose what was committed. */
export class MetadataLogDamagedError extends BrokerError {
  override readonly name = 'MetadataLogDamagedError'
  readonly code = 'METADATA_LOG_DAMAGED'
  readonly path: string
  readonly position: number

  constructor(path: string, position: number, why: string) {
    super(
      `${path} is damaged at byte ${position} (${why}), and committed metadata follows. Restore the ` +
        `file from a copy, or give up all topics and settings from there on: truncate -s ${position} ` +
        `${path}`,
    )
    this.path = path
    this.position = position
  }
}
