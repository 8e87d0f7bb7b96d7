import { type Finding, partitionsIn, verifyDirectory } from '@samsa/log/inspect'
import { tools, type LogFixture } from './log-fixture.ts'

/** Returns what `samsa log verify` would report for the directory. */
export async function findingsIn({
  disk,
  directory,
}: Pick<LogFixture, 'disk' | 'directory'>): Promise<readonly Finding[]> {
  const found: Finding[] = []
  const partitions = await partitionsIn(disk, directory)
  await verifyDirectory(disk, tools, partitions!, (finding) => found.push(finding))
  return found
}
