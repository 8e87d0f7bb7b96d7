import { defineSink, type SinkPlugin } from '@samsa/connect/api'
import { listProblems } from '../sinks/records.ts'
import { s3Keys, unsupportedS3Keys } from './keys.table.ts'

export const s3Sink: SinkPlugin = defineSink({
  name: 'io.confluent.connect.s3.S3SinkConnector',
  taskClass: 'io.confluent.connect.s3.S3SinkTask',
  config: s3Keys,
  unsupported: unsupportedS3Keys,
  check: ({ config, properties }) =>
    listProblems(async () => (await import('./start.ts')).checkS3Config(config, properties)),
  start: async (context) => (await import('./start.ts')).startS3Task(context),
})
