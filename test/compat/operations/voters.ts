import { succeeds, fails, prints, type OperationStep } from './steps.ts'

type Through = 'BOOT' | 'QUORUM'

const add = (through: Through, id: number): string =>
  `kafka-metadata-quorum ${through} --command-config FOLDER/node-${id}/server.properties add-controller`
const remove = (through: Through, id: number, directoryOf: number = id): string =>
  `kafka-metadata-quorum ${through} remove-controller --controller-id ${id} --controller-directory-id DIRECTORY-${directoryOf}`
const listed = (id: number, role: string): OperationStep =>
  prints(
    'kafka-metadata-quorum BOOT describe --replication',
    new RegExp(`^${id}\\s+\\S+\\s+\\d+\\s+0\\s.*(${role})`, 'm'),
  )

function addAndRemove(through: Through): readonly OperationStep[] {
  return [
    succeeds(`${add(through, 5)} --dry-run`),
    listed(5, 'Observer'),
    succeeds(add(through, 5)),
    listed(5, 'Follower'),
    succeeds(`kafka-metadata-quorum ${through} describe --status`),
    fails(add(through, 5)),
    fails(remove(through, 5, 1)),
    fails(remove(through, 4)),
    succeeds(`${remove(through, 5)} --dry-run`),
    succeeds(remove(through, 5)),
    listed(5, 'Observer'),
    fails(remove(through, 5)),
  ]
}

/** Controller 5 replaces node 3 as a voter, and node 3 then leaves the cluster. */
export const voters: readonly OperationStep[] = [
  succeeds('kafka-metadata-quorum BOOT describe --replication'),
  fails(add('BOOT', 4)),
  (harness) => harness.formatController(),
  fails(add('BOOT', 5)),
  (harness) => harness.startController(),
  ...addAndRemove('BOOT'),
  ...addAndRemove('QUORUM'),
  succeeds(add('BOOT', 5)),
  succeeds(remove('BOOT', 3)),
  listed(3, 'Observer'),
  prints('kafka-cluster list-endpoints QUORUM', /^5 /m),
  ({ cluster }) => cluster.stop(3),
  prints('kafka-cluster list-endpoints BOOT --include-fenced-brokers', /^3 .*\sfenced/m),
  succeeds('kafka-cluster unregister BOOT --id 3'),
  prints('kafka-cluster list-endpoints BOOT --include-fenced-brokers', /^(?![^]*\n3 )/),
  fails('kafka-cluster unregister BOOT --id 3'),
  fails('kafka-cluster unregister QUORUM --id 9'),
  succeeds('kafka-cluster unregister-controller BOOT --id 3'),
  prints('kafka-cluster list-endpoints QUORUM', /^(?![^]*\n3 )/),
  fails('kafka-cluster unregister-controller QUORUM --id 3'),
]
