import {
  alterReplicaLogDirsApi,
  alterReplicaLogDirsRequest,
  alterReplicaLogDirsRequestDir,
  alterReplicaLogDirsRequestDirTopic,
  describeLogDirsApi,
  describeLogDirsRequest,
} from '@samsa/protocol'
import type { PlainClient } from '../../support/plain-client.ts'

/** DescribeLogDirs result per log directory: its error code, or its partitions, with future replicas marked by `*`. */
export type LogDirsSummary = Readonly<Record<string, number | readonly string[]>>

export async function describeDirectories(client: PlainClient): Promise<LogDirsSummary> {
  const { results } = await client.send(
    describeLogDirsApi,
    describeLogDirsRequest({ topics: null }),
  )
  return Object.fromEntries(
    results.map(({ logDir, errorCode, topics }) => {
      const partitions = topics.flatMap(({ name, partitions: list }) =>
        list.map((it) => `${name}-${it.partitionIndex}${it.isFutureKey ? '*' : ''}`),
      )
      return [logDir.slice(logDir.lastIndexOf('/') + 1), errorCode || partitions.sort()]
    }),
  )
}

/** Sends AlterReplicaLogDirs to move partitions to a log directory. Returns the error code of each partition. */
export async function moveToLogDir(
  client: PlainClient,
  path: string,
  name: string,
  partitions: number[],
): Promise<number[]> {
  const topics = [alterReplicaLogDirsRequestDirTopic({ name, partitions })]
  const dirs = [alterReplicaLogDirsRequestDir({ path, topics })]
  const request = alterReplicaLogDirsRequest({ dirs })
  const { results } = await client.send(alterReplicaLogDirsApi, request)
  return results.flatMap((it) => it.partitions.map(({ errorCode }) => errorCode))
}
