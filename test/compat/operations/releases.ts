import { done, refused, shows, type Step } from './steps.ts'

const ELIGIBLE = 'eligible.leader.replicas.version'
/** The metadata.version levels that add record types or fields, from the table in docs/operations/releases.md. */
const levelsWithRecords = [8, 11, 13, 14, 15, 17, 23, 30]

const features = (words: string): string => `kafka-features BOOT ${words}`
const finalized = (feature: string, level: string): Step =>
  shows(features('describe'), new RegExp(`${feature} .*FinalizedVersionLevel: ${level} `))

/**
 * Upgrades metadata.version level by level, with a dry-run downgrade at each. From level 15, the controllers must
 * register first.
 */
function climb(from: number, to: number): readonly Step[] {
  return Array.from({ length: to - from }, (_, at) => from + at + 1).flatMap((level) => {
    const back = features(`downgrade --feature metadata.version=${level - 1} --dry-run`)
    return [
      shows(features(`upgrade --feature metadata.version=${level}`), /was upgraded/),
      levelsWithRecords.includes(level)
        ? refused(back, /might delete metadata/)
        : shows(back, /can be downgraded/),
    ]
  })
}

/** Upgrades from a static quorum at release 3.3 to a dynamic quorum at 4.3. */
export const releases: readonly Step[] = [
  (stage) => stage.found('3.3'),
  finalized('metadata.version', '3.3-IV3'),
  refused('kafka-features QUORUM describe'),
  done(features('upgrade --release-version 3.6 --dry-run')),
  refused(features(`upgrade --feature ${ELIGIBLE}=1`)),
  refused(features('upgrade --feature metadata.version=99')),
  refused(features('upgrade --feature no.such.version=1')),
  refused(features('downgrade --feature metadata.version=8')),
  refused(features('disable --feature metadata.version')),
  shows(
    features('upgrade --dry-run --feature kraft.version=1'),
    /can be upgraded|Upgrade metadata.version first/,
  ),
  ...climb(7, 19),
  done(features('upgrade --release-version 3.8')),
  finalized('metadata.version', '3.8-IV0'),
  refused(features('upgrade --release-version 3.7')),
  done(features('downgrade --release-version 3.7')),
  finalized('metadata.version', '3.7-IV4'),
  refused(features('downgrade --release-version 3.6')),
  refused(features('downgrade --release-version 3.6 --unsafe')),
  done('kafka-features QUORUM downgrade --feature metadata.version=18 --unsafe'),
  shows(features('upgrade --release-version 3.9 --dry-run'), /kraft.version can be upgraded/),
  done(features('upgrade --release-version 4.0 --dry-run')),
  done(features('upgrade --release-version 4.3 --dry-run')),
  done(features('upgrade --feature group.version=1 --dry-run')),
  done(features('disable --feature group.version')),
  done(features(`upgrade --feature metadata.version=23 --feature ${ELIGIBLE}=1 --dry-run`)),
  refused(features(`upgrade --feature metadata.version=22 --feature ${ELIGIBLE}=1`)),
  finalized('metadata.version', '3.7-IV3'),
  ...climb(18, 30),
  done(features(`upgrade --feature ${ELIGIBLE}=1`)),
  finalized(ELIGIBLE, '1'),
  shows('kafka-configs BOOT --describe --entity-type brokers --entity-default', /min.insync/),
  done(features(`disable --feature ${ELIGIBLE} --dry-run`)),
  done(features(`disable --feature ${ELIGIBLE}`)),
  finalized(ELIGIBLE, '0'),
  done(`kafka-features QUORUM upgrade --feature ${ELIGIBLE}=1`),
  done('kafka-metadata-quorum BOOT describe --status'),
  refused(
    'kafka-metadata-quorum BOOT --command-config FOLDER/node-1/server.properties add-controller',
  ),
  refused(
    'kafka-metadata-quorum BOOT remove-controller --controller-id 3 --controller-directory-id DIRECTORY-3',
  ),
  done(features('upgrade --feature kraft.version=1 --dry-run')),
  finalized('kraft.version', '0'),
  done(features('upgrade --feature kraft.version=1')),
  finalized('kraft.version', '1'),
  done(features('upgrade --feature kraft.version=1')),
  refused(features('upgrade --feature kraft.version=2')),
  refused(features('downgrade --feature kraft.version=0')),
  refused(features('disable --feature kraft.version --unsafe')),
]
