import type { FileKind } from './file-kind.ts'

const inLog = (name: string, files: string): FileKind => ({
  name: `metadata: ${name}`,
  pattern: new RegExp(`/__cluster_metadata-0/${files}$`),
})

/** The files of the metadata log. */
export const metadataFileKinds: readonly FileKind[] = [
  inLog('*.log', '\\d+\\.log'),
  inLog('*.index, *.timeindex', '(?<unit>\\d+)\\.(time)?index'),
  inLog('*.checkpoint', '[\\d-]+\\.checkpoint'),
  { ...inLog('*.snapshot', '\\d+\\.snapshot'), damages: ['delete all', 'flip last'] },
  ...['leader-epoch-checkpoint', 'partition.metadata', 'quorum-state'].map((it) => inLog(it, it)),
  { name: 'quorum-checkpoint', pattern: /\/quorum-checkpoint$/ },
  { name: 'bootstrap.checkpoint', pattern: /\/bootstrap\.checkpoint$/ },
  {
    ...inLog('segments and snapshots', '\\d.*'),
    isCombination: true,
    damages: ['delete all', 'restore'],
  },
  {
    ...inLog('whole directory', '.*'),
    isCombination: true,
    damages: ['delete all', 'empty all', 'older copy', 'restore'],
  },
]

/** The same kinds without damages, for the clusters that test partitions. `metadata/cases.ts` damages them. */
export const metadataKinds: readonly FileKind[] = metadataFileKinds.map((kind) => ({
  ...kind,
  damages: [],
}))
