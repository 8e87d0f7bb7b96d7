import { freePortPair } from '../../../support/free-ports.ts'
import type { ToolCases } from '../tool-cases.ts'

export const cases: ToolCases = {
  overrides: ['broker.rack=east'],
  masks: [[/^\S+(?= \(id: )/gm, 'ADDRESS']],
  steps: [
    {
      args: '--bootstrap-server {bootstrap}',
      dependsOnBroker: 'Apache Kafka serves the telemetry APIs only with a plug-in',
    },
    {
      args: '--command-config {folder}/none',
      stderr: 'Missing required argument "[bootstrap-server]"',
    },
    {
      args: '--bootstrap-server {bootstrap} --command-config {folder}/none',
      stderr: 'NoSuchFileException',
    },
    async ({ values }) => values.set('closed', `localhost:${await freePortPair()}`),
    { args: '--bootstrap-server {closed}', stderr: 'Request METADATA failed on brokers' },
  ],
}
