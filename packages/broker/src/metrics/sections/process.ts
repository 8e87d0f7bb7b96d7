import { processSections } from '@samsa/monitor'
import type { MetricsSection } from '../section.ts'

export const nodeProcessSections: readonly MetricsSection[] = processSections([
  {
    name: 'kafka_server_kafkaserver_linux_disk_read_bytes',
    type: 'gauge',
    help: 'Bytes that the process has read from disk.',
    read: ({ diskReadBytes }) => diskReadBytes,
  },
  {
    name: 'kafka_server_kafkaserver_linux_disk_write_bytes',
    type: 'gauge',
    help: 'Bytes that the process has written to disk.',
    read: ({ diskWrittenBytes }) => diskWrittenBytes,
  },
  {
    name: 'kafka_server_kafkaserver_linux_disk_rchar',
    type: 'gauge',
    help: 'Bytes that read calls have returned, including those from the page cache.',
    read: ({ readCallBytes }) => readCallBytes,
  },
  {
    name: 'kafka_server_kafkaserver_linux_disk_wchar',
    type: 'gauge',
    help: 'Bytes that the process has passed to write calls.',
    read: ({ writeCallBytes }) => writeCallBytes,
  },
  {
    name: 'kafka_server_kafkaserver_linux_disk_syscr',
    type: 'gauge',
    help: 'Read system calls of the process.',
    read: ({ readCalls }) => readCalls,
  },
  {
    name: 'kafka_server_kafkaserver_linux_disk_syscw',
    type: 'gauge',
    help: 'Write system calls of the process.',
    read: ({ writeCalls }) => writeCalls,
  },
  {
    name: 'kafka_server_kafkaserver_linux_disk_cancelled_write_bytes',
    type: 'gauge',
    help: 'Written bytes that were truncated or deleted before they reached the disk.',
    read: ({ cancelledWriteBytes }) => cancelledWriteBytes,
  },
])
