import { done, refused, shows, type Step } from './steps.ts'

type Through = 'BOOT' | 'QUORUM'

const add = (through: Through, id: number): string =>
  `kafka-metadata-quorum ${through} --command-config FOLDER/node-${id}/server.properties add-controller`
const remove = (through: Through, id: number, directoryOf: number = id): string =>
  `kafka-metadata-quorum ${through} remove-controller --controller-id ${id} --controller-directory-id DIRECTORY-${directoryOf}`
const listed = (id: number, role: string): Step =>
  shows(
    'kafka-metadata-quorum BOOT describe --replication',
    new RegExp(`^${id}\\s+\\S+\\s+\\d+\\s+0\\s.*(${role})`, 'm'),
  )

function comesAndGoes(through: Through): readonly Step[] {
  return [
    done(`${add(through, 5)} --dry-run`),
    listed(5, 'Observer'),
    done(add(through, 5)),
    listed(5, 'Follower'),
    done(`kafka-metadata-quorum ${through} describe --status`),
    refused(add(through, 5)),
    refused(remove(through, 5, 1)),
    refused(remove(through, 4)),
    done(`${remove(through, 5)} --dry-run`),
    done(remove(through, 5)),
    listed(5, 'Observer'),
    refused(remove(through, 5)),
  ]
}

/** Controller 5 replaces node 3 as a voter, and node 3 then leaves the cluster. */
export const voters: readonly Step[] = [
  done('kafka-metadata-quorum BOOT describe --replication'),
  refused(add('BOOT', 4)),
  (stage) => stage.formatController(),
  refused(add('BOOT', 5)),
  (stage) => stage.startController(),
  ...comesAndGoes('BOOT'),
  ...comesAndGoes('QUORUM'),
  done(add('BOOT', 5)),
  done(remove('BOOT', 3)),
  listed(3, 'Observer'),
  shows('kafka-cluster list-endpoints QUORUM', /^5 /m),
  ({ cluster }) => cluster.stop(3),
  shows('kafka-cluster list-endpoints BOOT --include-fenced-brokers', /^3 .*\sfenced/m),
  done('kafka-cluster unregister BOOT --id 3'),
  shows('kafka-cluster list-endpoints BOOT --include-fenced-brokers', /^(?![^]*\n3 )/),
  refused('kafka-cluster unregister BOOT --id 3'),
  refused('kafka-cluster unregister QUORUM --id 9'),
]
