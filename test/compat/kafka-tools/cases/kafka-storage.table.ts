import type { Mask, ToolCases } from '../tool-cases.ts'

const base = `node.id=1
process.roles=broker,controller
listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
controller.listener.names=CONTROLLER
`
const dynamic = `${base}controller.quorum.bootstrap.servers=localhost:9093\n`
const voter = 'localhost:9093:JEXY6aqzQY-32P5TStzaFg'
const randomId: Mask = [/(?<=directory.id=|^)[\w-]{22}(?=,|$)/gm, 'ID']

export const cases: ToolCases = {
  files: {
    static: `${base}controller.quorum.voters=1@localhost:9093\nlog.dirs={folder}/a,{folder}/b\n`,
    alone: `${dynamic}log.dirs={folder}/alone-data\n`,
    voter: `${dynamic}log.dirs={folder}/voter-data\n`,
    joining: `${dynamic}log.dirs={folder}/joining-data\n`,
    mixed: `${dynamic}log.dirs={folder}/a,{folder}/alone-data,{folder}/static\n`,
  },
  steps: [
    { args: 'random-uuid', masks: [randomId] },
    { args: 'info -c {folder}/static' },
    {
      args: 'format -c {folder}/static -t one --standalone',
      stderr: 'You cannot specify controller.quorum.voters',
    },
    { args: 'format --config {folder}/static --cluster-id one', isUnordered: true },
    { args: 'info --config {folder}/static', masks: [randomId] },
    { args: 'format -c {folder}/static -t one', stderr: 'is already formatted. Use --ignore' },
    { args: 'format -c {folder}/static -t one --ignore-formatted' },
    { args: 'format -c {folder}/static -t two -g', stderr: 'Invalid cluster.id in' },
    { args: 'format -c {folder}/alone -t two', stderr: 'you must specify one of the following' },
    { args: 'format -c {folder}/alone -t two -s -N', stderr: 'not allowed with argument' },
    { args: 'format -c {folder}/alone -s', stderr: 'argument --cluster-id/-t is required' },
    { args: 'format -c {folder}/alone -t two -s -r 2.8', stderr: "Unknown metadata.version '2.8'" },
    { args: 'format -c {folder}/alone -t two -s -r 4.0 -f group.version=0' },
    { args: `format -c {folder}/voter -t two -I 1@${voter}` },
    { args: 'info -c {folder}/voter' },
    {
      args: 'format -c {folder}/joining -t two -N -S SCRAM-SHA-256=[name=alice,password=secret]',
      masks: [[/, ApiMessageAndVersion\(UserScram.*?version 0\)/g, '']],
    },
    { args: 'info -c {folder}/mixed', masks: [randomId] },
    { args: 'info -c {folder}/none', stderr: 'NoSuchFileException' },
    { args: 'version-mapping -r 3.9' },
    { args: 'feature-dependencies -f transaction.version=2' },
  ],
}
