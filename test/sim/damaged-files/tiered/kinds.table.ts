import { damages } from '../damages.ts'
import type { FileKind } from '../file-kind.ts'
import { partitionKinds } from '../partition-kinds.table.ts'

export interface TieredKind extends FileKind {
  /** Where the files are: in the bucket, or on node 1. */
  readonly group: 'bucket' | 'partition' | 'metadata topic' | 'log directory'
  /** Whether the snapshot of the remote metadata is deleted too. Otherwise it hides most damage to the topic. */
  readonly losesSnapshot?: boolean
}

/** The sweep lists the bucket's objects as the files of this directory. */
export const BUCKET = '/bucket/'
export const SNAPSHOT: RegExp = /\/remote-log-metadata-\d+\.state$/

function inBucket(name: string, pattern: string, ...only: string[]): TieredKind {
  return {
    name: `bucket: ${name}`,
    group: 'bucket',
    pattern: new RegExp(`^${BUCKET}${pattern}$`),
    isCombination: only.length > 0,
    damages: only.length > 0 ? only : damages.map((damage) => damage.name),
  }
}

/** Narrows the kinds of an ordinary partition to the paths that match `where`. */
function narrow(group: TieredKind['group'], where: string, only: RegExp = /./): TieredKind[] {
  return partitionKinds
    .filter(({ isAfterLoss, name }) => isAfterLoss !== true && only.test(name))
    .map((kind) => ({
      ...kind,
      name: `tiered ${group}: ${kind.name}`,
      group,
      pattern: new RegExp(`^(?=/\\w+/${where})${kind.pattern.source}`),
    }))
}

const inMetadataTopic = (only: RegExp): TieredKind[] =>
  narrow('metadata topic', '__remote_log_metadata-0/', only)

export const tieredKinds: readonly TieredKind[] = [
  inBucket('*.log', '.*\\.log'),
  inBucket('*.indexes', '.*\\.indexes'),
  inBucket('*.rsm-manifest', '.*\\.rsm-manifest'),
  inBucket('samsa-partition.json', '.*/samsa-partition\\.json'),
  inBucket('samsa-cluster.json', 'samsa-cluster\\.json'),
  inBucket('samsa-brokers/N.json', 'samsa-brokers/\\d\\.json'),
  inBucket(
    'a whole segment',
    '.*/(?<unit>\\d+)-[^/]*',
    'delete first',
    'delete middle',
    'delete last',
    'delete all',
    'restore',
  ),
  inBucket('partition directory', '.*/0/.*', 'delete all', 'restore'),
  ...narrow('partition', 'tiered-0/'),
  ...inMetadataTopic(/^(\*\.log|leader-epoch|segment-manifest|everything|partition directory)/),
  ...inMetadataTopic(/^(\*\.log|a segment|partition directory)/).map((kind) => ({
    ...kind,
    name: `${kind.name}, without the snapshot`,
    losesSnapshot: true,
  })),
  ...narrow('log directory', '[^/]+$', /offset-checkpoint|\*-checkpoint/),
  { name: 'remote-log-metadata-N.state', group: 'log directory', pattern: SNAPSHOT },
  { name: 'remote-log-prefix', group: 'log directory', pattern: /\/remote-log-prefix$/ },
  { name: 'remote-log-used', group: 'log directory', pattern: /\/remote-log-used$/ },
]
