import type { LogDirectory, LogManager, PartitionLog } from '@samsa/log'
import { type Family, section, type Section, single } from '../section.ts'

function gauge(
  name: string,
  help: string,
  read: (log: PartitionLog) => number,
): Family<PartitionLog> {
  return { name: `kafka_log_log_${name}`, type: 'gauge', help, read }
}

/** Logs on the disks of this node, that of the metadata among them. */
export const logsSection: Section = section<PartitionLog>({
  labels: ['topic', 'partition'],
  labelsOf: ({ partition, topic }) => [topic, String(partition)],
  *rows({ node: { logs, metadataLog } }) {
    for (const log of logs?.all() ?? []) if (!log.isOffline) yield log
    if (metadataLog !== undefined) yield metadataLog
  },
  families: [
    gauge('size', 'Bytes of its segments, without indexes.', ({ sizeBytes }) => sizeBytes),
    gauge('logstartoffset', 'First offset.', ({ logStartOffset }) => logStartOffset),
    gauge('logendoffset', 'Offset that the next record gets.', ({ logEndOffset }) => logEndOffset),
    gauge('numlogsegments', 'Segments.', ({ segmentCount }) => segmentCount),
  ],
})

export const logDirectoriesSection: Section = section<LogDirectory>({
  labels: ['logDirectory'],
  labelsOf: ({ path }) => [path],
  rows: ({ node }) => node.logs?.directories ?? [],
  families: [
    {
      name: 'kafka_log_logmanager_logdirectoryoffline',
      type: 'gauge',
      help: '1 where the disk does not give the directory any more.',
      read: ({ isOffline }) => Number(isOffline),
    },
    {
      name: 'kafka_log_logmanager_logdirectorycordoned',
      type: 'gauge',
      help: '1 where `cordoned.log.dirs` keeps new partitions out of the directory.',
      read: ({ path }, { node }) => Number(node.logs?.cordoned.has(path) === true),
    },
    {
      name: 'samsa_log_directory_free_bytes',
      type: 'gauge',
      help: 'What may still be written to the volume that the directory lies on.',
      read: ({ path }, { volumes }) => volumes.get(path)?.usableBytes,
    },
    {
      name: 'samsa_log_directory_size_bytes',
      type: 'gauge',
      help: 'Size of that volume.',
      read: ({ path }, { volumes }) => volumes.get(path)?.totalBytes,
    },
  ],
})

export const logManagerSection: Section = single<LogManager>(
  ({ node }) => node.logs,
  [
    {
      name: 'kafka_log_logmanager_offlinelogdirectorycount',
      type: 'gauge',
      help: 'Log directories that cannot be used.',
      read: ({ directories }) => directories.filter(({ isOffline }) => isOffline).length,
    },
    {
      name: 'kafka_log_logmanager_cordonedlogdirectorycount',
      type: 'gauge',
      help: 'Log directories that get no new partitions.',
      read: ({ cordoned }) => cordoned.size,
    },
  ],
)
