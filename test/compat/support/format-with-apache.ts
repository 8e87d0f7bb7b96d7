import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ToolShell } from './tool-shell.ts'

const CLUSTER_ID = 'dHJhbnNhY3Rpb25zLW9wZQ'

/** Formats a single node's directory with kafka-storage, at Apache Kafka's default feature levels. */
export async function formatWithApache(
  directory: string,
  properties: readonly string[],
): Promise<void> {
  const file = join(directory, 'server.properties')
  await writeFile(file, properties.join('\n'))
  const argv = ['format', '--standalone', '-t', CLUSTER_ID, '-c', file]
  const shell = await ToolShell.start()
  const side = { bootstrap: '', controller: '', directory }
  const { exitCode, output } = await shell.run({ tool: 'kafka-storage', arguments: argv }, side)
  await shell.close()
  if (exitCode !== 0) throw new Error(`kafka-storage exited with code ${exitCode}: ${output}`)
}
