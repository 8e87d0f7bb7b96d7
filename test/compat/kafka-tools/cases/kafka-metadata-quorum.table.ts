import type { ToolCases } from '../tool-cases.ts'

const directoryId = 'JEXY6aqzQY-32P5TStzaFg'
const remove = `remove-controller -i 2 -d ${directoryId}`
const controller = `node.id=2
process.roles=controller
log.dirs={folder},/other
listeners=CONTROLLER://:9093,SECOND://:9094
advertised.listeners=second://[::1]:9095
controller.listener.names=CONTROLLER,SECOND
`

export const cases: ToolCases = {
  commonArgs: '--bootstrap-server {bootstrap}',
  files: {
    'meta.properties': `version=1\nnode.id=2\ncluster.id=one\ndirectory.id=${directoryId}\n`,
    'controller.properties': controller,
    'broker.properties': `${controller}process.roles=broker\n`,
    'unformatted.properties': `${controller}metadata.log.dir={folder}/none\n`,
  },
  masks: [
    [/(?<=(?:LeaderEpoch|HighWatermark): +)\d+/g, 'N'],
    [/(?<=^1 +\t\S+\t)\d+ */gm, 'OFFSET'],
    [/\d{13}/g, 'TIMESTAMP'],
    [/\d+ ms ago */g, 'AGE'],
  ],
  steps: [
    async ({ admin, values }) => {
      values.set('cluster', (await admin.describeCluster()).clusterId)
      values.set('directory', (await admin.describeQuorum()).voters[0]!.directoryId)
    },
    { args: 'describe --status' },
    { args: '--bootstrap-controller {controller} describe --status', isBare: true },
    { args: 'describe --replication' },
    { args: 'desc --re --human-readable' },
    { args: 'describe', stderr: 'One of --status or --replication must be specified' },
    { args: 'describe --status --replication', stderr: 'Only one of' },
    { args: 'describe --status --human-readable', stderr: 'only supported along with' },
    { args: '--command-config {folder}/none describe --status', stderr: 'does not exist.' },
    { args: 'add-controller', stderr: 'You must supply the configuration file' },
    { args: '--command-config {folder}/controller.properties add-controller --dry-run' },
    {
      args: '--command-config {folder}/broker.properties add-controller',
      stderr: "did not contain 'controller'",
    },
    {
      args: '--command-config {folder}/unformatted.properties add-controller',
      stderr: 'Unable to read meta.properties',
    },
    { args: `${remove} --dry-run` },
    { args: remove, stderr: 'VoterNotFoundException' },
    { args: `${remove} --unregister --dry-run` },
    { args: `${remove} --unregister`, stderr: 'kafka-cluster.sh unregister-controller --id 2' },
    { args: `remove-controller -i -2 -d ${directoryId}`, stderr: 'Invalid negative' },
    { args: 'remove-controller -i 2 -d abc', stderr: 'Failed to parse --controller-directory-id' },

    // The wording of argparse4j.
    { args: '', stderr: 'error: too few arguments' },
    {
      args: 'describe --status',
      isBare: true,
      stderr: 'one of the arguments --bootstrap-server --bootstrap-controller is required',
    },
    {
      args: '--bootstrap-controller {controller} describe',
      stderr: 'argument --bootstrap-controller: not allowed with argument --bootstrap-server',
    },
    {
      args: 'list',
      stderr:
        "invalid choice: 'list' (choose from 'describe', 'add-controller', 'remove-controller')",
    },
    { args: 'describe --all', stderr: "unrecognized arguments: '--all'" },
    { args: 'describe more', stderr: "unrecognized arguments: 'more'" },
    { args: 'describe --status=yes', stderr: "ignore implicit argument 'yes'" },
    { args: 'remove-controller -i 2', stderr: 'argument --controller-directory-id/-d is required' },
    { args: 'remove-controller -i', stderr: 'argument --controller-id/-i: expected one argument' },
    {
      args: 'remove-controller -i x',
      stderr: "argument --controller-id/-i: could not convert 'x' to",
    },
    {
      args: 'remove-controller --contr 2',
      stderr: 'ambiguous option: --contr could match --controller-directory-id, --controller-id',
    },
  ],
}
