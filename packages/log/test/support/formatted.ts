import { writeMetaProperties } from '@samsa/log'
import { CLUSTER_ID, DIRECTORY_ID, Workshop, type WorkshopOptions } from './workshop.ts'

/** Creates a fixture with a formatted directory, which a log manager can open. */
export async function formatted(options: WorkshopOptions = {}): Promise<Workshop> {
  const workshop = new Workshop(options)
  const meta = { clusterId: CLUSTER_ID, nodeId: 1, directoryId: DIRECTORY_ID }
  await writeMetaProperties(workshop.disk, workshop.directory, meta)
  return workshop
}
