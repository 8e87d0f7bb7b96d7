import { writeMetaProperties } from '@samsa/log'
import { CLUSTER_ID, DIRECTORY_ID, LogFixture, type LogFixtureOptions } from './log-fixture.ts'

/** Creates a fixture with a formatted directory, which a log manager can open. */
export async function formatted(options: LogFixtureOptions = {}): Promise<LogFixture> {
  const fixture = new LogFixture(options)
  const meta = { clusterId: CLUSTER_ID, nodeId: 1, directoryId: DIRECTORY_ID }
  await writeMetaProperties(fixture.disk, fixture.directory, meta)
  return fixture
}
