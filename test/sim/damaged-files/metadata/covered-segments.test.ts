import { expect, test } from 'vitest'
import type { Change } from '../damages.ts'
import { layouts, METADATA, MetadataCluster } from './metadata-cluster.ts'

const SEGMENT = `${METADATA}/00000000000000000000.log`
const STRAY = `${METADATA}/00000000000000000005.log`
const SETTINGS = [
  'metadata.log.max.record.bytes.between.snapshots=1700',
  'internal.metadata.log.segment.bytes=1000000',
].join('\n')

test.for([
  {
    name: 'is zeroed to its end',
    damage: (segment: Uint8Array): Change => [SEGMENT, segment.fill(0, 1000)],
    message: 'missing or corrupt',
    lost: ['t'],
  },
  {
    name: 'is overlapped',
    damage: (): Change => [STRAY, new Uint8Array()],
    message: 'overlaps',
    lost: [],
  },
])(
  'a segment that continues after the newest snapshot is kept if it $name',
  ({ damage, lost, message }) => {
    const cluster = new MetadataCluster(layouts['only-voter']!, SETTINGS)
    const hasSnapshot = (): boolean =>
      [...cluster.filesOf('c1').keys()].some((path) => path.endsWith('1.checkpoint'))
    return cluster.simulation.complete(async () => {
      await cluster.launch('c1')
      for (let count = 0; !hasSnapshot(); count++) await cluster.writeTopic(`early-${count}`)
      await cluster.writeTopic('t')
      await cluster.stop('c1')
      const files = cluster.filesOf('c1')
      // Apache Kafka and older releases write no quorum-checkpoint, so the segment is the only evidence.
      const checkpoints = [...files.keys()].filter((path) => path.endsWith('quorum-checkpoint'))
      cluster.change('c1', [
        damage(files.get(SEGMENT)!),
        ...checkpoints.map((path): Change => [path, undefined]),
      ])
      await cluster.launch('c1')
      expect(cluster.failures.get('c1')?.message ?? 'started').toContain(message)
      expect(cluster.filesOf('c1').get(SEGMENT)).toHaveLength(files.get(SEGMENT)!.length)
      const size = /truncate -s (\d+)/.exec(cluster.failures.get('c1')!.message)?.[1]
      cluster.change('c1', [
        size === undefined
          ? [STRAY, undefined]
          : [SEGMENT, files.get(SEGMENT)!.slice(0, Number(size))],
      ])
      await cluster.launch('c1')
      expect(await cluster.findIncomplete(['early-0', 't'])).toEqual(lost)
    })
  },
)
