import type { Mask, ToolCases } from '../tool-cases.ts'

/** Keeps a few APIs. The cases of kafka-broker-api-versions have the whole list. */
const masks: readonly Mask[] = [
  [/^\S+(?= \(id: )/gm, 'ADDRESS'],
  [/^\t(?!(Metadata|ApiVersions|Vote|UnregisterController)\().*\n/gm, ''],
]

// No case has a usage error, for which Apache Kafka's tool ends the JVM that all cases share.
export const cases: ToolCases = {
  files: { 'client.properties': 'client.id=probe\n' },
  masks: [[/(localhost|127\.0\.0\.1) \d+ +/g, 'HOST PORT ']],
  steps: [
    async ({ admin, values }) => values.set('cluster', (await admin.describeCluster()).clusterId),
    { args: 'cluster-id --bootstrap-server {bootstrap}' },
    { args: 'cluster-id -C {controller} -c {folder}/client.properties' },
    { args: 'cluster-id -b {bootstrap} --config {folder}/client.properties' },
    { args: 'cluster-id -b {bootstrap} --config a -c b', stderr: 'cannot be specified together' },
    { args: 'list-endpoints -b {bootstrap} --include-fenced-brokers' },
    { args: 'list-endpoints -C {controller}', until: /controller/ },
    {
      args: 'list-endpoints -C {controller} --include-fenced-brokers',
      stderr: 'only supported with --bootstrap-server',
    },
    { args: 'api-versions -b {bootstrap}', masks },
    { args: 'api-versions -C {controller}', masks },
    {
      args: 'unregister-controller -b {bootstrap} --id 7',
      stderr: 'ControllerIdNotRegisteredException',
    },
    { args: 'unregister-controller -C {controller} -i 1', stderr: 'InvalidRequestException' },
    { args: 'unregister -b {bootstrap} --id 7', stderr: 'BrokerIdNotRegisteredException' },
    { args: 'unregister -C {controller} -i 1' },
  ],
}
