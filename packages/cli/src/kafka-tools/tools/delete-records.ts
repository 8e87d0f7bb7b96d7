import { failure, partitionNameOf, type Result } from '@samsa/base'
import type { RecordsToDelete } from '@samsa/client'
import { ExitCode } from '../../frame/exit-code.ts'
import { connectionOptions, readClientProperties, withToolAdmin } from '../connect-tool.ts'
import { JavaException, toJavaException } from '../java-exception.ts'
import {
  adminCommandFailed,
  adminOperationFailed,
  asLong,
  asObjects,
  checkVersion,
  fieldOf,
  readJsonFile,
} from '../java-json.ts'
import { findDuplicatePartitions, readPartition } from '../partition-lists.ts'
import type { Tool } from '../tool.ts'

export const deleteRecordsTool: Tool = {
  about: 'delete the records of partitions before the given offsets',
  parser: 'jopt-simple',
  options: {
    ...connectionOptions,
    'offset-json-file': {
      value: 'FILE',
      about:
        'the offsets, as {"partitions": [{"topic": "a", "partition": 0, "offset": 5}]}; -1 is the high watermark',
    },
  },

  async run(context) {
    const { args, print } = context
    args.require('bootstrap-server', 'offset-json-file')
    const properties = await readClientProperties(args.text('command-config'))
    const partitions = await readOffsets(args.text('offset-json-file')!)
    print('Executing records delete operation')
    const outcomes: readonly Result<number, Error>[] = await withToolAdmin(
      context,
      { call: 'metadata', properties },
      (admin) => admin.deleteRecords(partitions),
    ).catch((error: unknown) => {
      // Apache Kafka's tool reports a failure to connect as an error of each partition, and still exits with 0.
      if (!(error instanceof JavaException) || !error.className.includes('.errors.')) throw error
      return partitions.map(() => failure(error))
    })
    print('Records delete operation completed:')
    for (const [index, outcome] of outcomes.entries()) {
      const result = outcome.ok
        ? `low_watermark: ${outcome.value}`
        : `error: ${toJavaException(outcome.failure).toString()}`
      print(`partition: ${partitionNameOf(partitions[index]!)}\t${result}`)
    }
    return ExitCode.done
  },
}

async function readOffsets(path: string): Promise<readonly RecordsToDelete[]> {
  const file = await readJsonFile(path)
  checkVersion(file)
  if (!('partitions' in file)) throw adminOperationFailed('Missing partitions field')
  const partitions = asObjects(file['partitions']).map((entry) => ({
    ...readPartition(entry),
    beforeOffset: asLong(fieldOf(entry, 'offset')),
  }))
  const repeated = findDuplicatePartitions(partitions)
  if (repeated.length === 0) return partitions
  throw adminCommandFailed(
    `Offset json file contains duplicate topic partitions: ${repeated.join(',')}`,
  )
}
