import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { uuid } from '@samsa/base'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { formatKnownDirectories, parseKnownDirectories, surveyStorage } from '@samsa/metadata'
import { CLUSTER_ID, Workshop } from './support/workshop.ts'

const IDS = ['7WJ-YhEzT66Lqf3izY_5PQ', 'vZkpshDwT8WYDQSkk0Bg5A', 'EjRWeJCrze9-3LoJh2VDIQ'].map(uuid)

/** What a log directory has in it, besides being formatted. */
type Content = 'metadata' | 'formatted metadata' | 'partition' | 'checkpoint' | 'known' | 'nothing'

let workshop: Workshop

beforeEach(() => {
  workshop = new Workshop()
})
afterEach(() => workshop[Symbol.asyncDispose]())

const at = (name: string): string => join(workshop.directory, name)

/** Log directories by name; `id` picks another `directory.id` than their place in the order. */
function lay(
  directories: Readonly<Record<string, readonly Content[]>>,
  { ids = IDS, metadataLogDir = 'old' } = {},
): void {
  for (const [index, [name, contents]] of Object.entries(directories).entries()) {
    const path = at(name)
    mkdirSync(path)
    const put = (file: string, text: string): void => {
      mkdirSync(join(path, file, '..'), { recursive: true })
      writeFileSync(join(path, file), text)
    }
    const lines = [
      'version=1',
      `cluster.id=${CLUSTER_ID}`,
      'node.id=1',
      `directory.id=${ids[index]}`,
    ]
    put('meta.properties', lines.join('\n'))
    const first = '0'.repeat(20)
    const paths = new Map(Object.keys(directories).map((it, place) => [ids[place]!, at(it)]))
    for (const content of contents) {
      if (content === 'metadata') put(`__cluster_metadata-0/${first}.log`, 'records')
      if (content.endsWith('metadata')) {
        put(`__cluster_metadata-0/${first}-0000000000.checkpoint`, 'a voter')
      }
      if (content === 'partition') put(`t-0/${first}.log`, 'records')
      if (content === 'checkpoint') put('recovery-point-offset-checkpoint', '0\n0\n')
      if (content === 'known') {
        put(
          'directories.properties',
          formatKnownDirectories({ metadataLogDir: at(metadataLogDir), paths }),
        )
      }
    }
  }
}

/** With the first as the metadata's, unless `chosen` says it. Resolves with what is away or passed over. */
async function survey(
  names: readonly string[],
  chosen?: string,
  more: object = {},
): Promise<string[]> {
  const before = readdirSync(workshop.directory, { recursive: true }).length
  const settings = {
    metadataDirectory: at(chosen ?? names[0]!),
    isChosen: chosen !== undefined,
    ...more,
  }
  const directories = [...new Set([...names, ...(chosen === undefined ? [] : [chosen])])].map(at)
  try {
    const { away, passedOver } = await surveyStorage(workshop.doors.disk, directories, settings)
    return [
      ...[...away.keys()].map((path) => `${path} away`),
      ...passedOver.map(({ path }) => path),
    ]
  } catch (error) {
    return [(error as Error).message]
  } finally {
    expect(readdirSync(workshop.directory, { recursive: true }).length).toBe(before)
  }
}

const elsewhere = (verb: string, key: string): RegExp =>
  new RegExp(
    `^The metadata of this node ${verb} in \\S+/old.* in \\S+/new \\(${key}\\).*=\\S+/old$`,
  )
const first = 'the first of log.dirs'

test('a new directory in front of the old ones, and any that has not the metadata, is told of', async () => {
  lay({ old: ['metadata', 'partition'] })
  expect(await survey(['new', 'old'])).toEqual([expect.stringMatching(elsewhere('lies', first))])
  const chosen = await survey(['old'], 'new')
  expect(chosen).toEqual([expect.stringMatching(elsewhere('lies', 'metadata.log.dir'))])
  expect(await survey(['new', 'old'], 'old')).toEqual([])
  expect(await survey(['old', 'new'])).toEqual([])
  // It is formatted already, by hand or by an earlier release, and no node has run on it.
  lay({ new: ['formatted metadata'] }, { ids: IDS.slice(1) })
  expect(await survey(['new', 'old'])).toEqual([expect.stringMatching(elsewhere('lies', first))])
  expect(await survey(['old', 'new'])).toEqual([])
})

test('settings without the directory of the metadata hear where it was, from the others', async () => {
  lay({ old: ['metadata'], new: ['known'] })
  rmSync(at('old'), { recursive: true })
  expect(await survey(['new'])).toEqual([expect.stringMatching(elsewhere('lay', first))])
})

test.each<Content>(['partition', 'checkpoint', 'known'])(
  'without the metadata log nothing begins anew where there is a %s',
  async (content) => {
    lay({ new: ['formatted metadata'], old: [content] }, { metadataLogDir: 'new' })
    const gone = [expect.stringMatching(/old has served cluster .* metadata log/)]
    expect(await survey(['new', 'old'])).toEqual(gone)
    rmSync(at('new'), { recursive: true })
    expect(await survey(['new', 'old'])).toEqual(gone)
  },
)

test('a node that can fetch the metadata log does not take an unmounted disk for a lost one', async () => {
  const more = { hasOtherVoters: true }
  lay({ new: ['formatted metadata'], old: ['partition'] }, { metadataLogDir: 'new' })
  expect(await survey(['old'], 'new', more)).toEqual([])
  rmSync(at('new'), { recursive: true })
  const [message] = await survey(['old'], 'new', more)
  mkdirSync(/Mount that disk.*create the empty folder (\S+)/.exec(message!)![1]!, {
    recursive: true,
  })
  expect(await survey(['old'], 'new', more)).toEqual([])
})

test('a node that has not run yet may begin, also where formatting was cut short', async () => {
  lay({ new: ['formatted metadata'], old: ['nothing'] })
  expect(await survey(['new', 'old'])).toEqual([])
  rmSync(at('new'), { recursive: true })
  expect(await survey(['new', 'old'])).toEqual([])
})

test('of two metadata logs one has to be chosen, and the other is told of', async () => {
  lay({ new: ['metadata'], old: ['metadata', 'partition'] })
  const [message] = await survey(['new', 'old'])
  expect(message).toMatch(/one in \S+\/new \(14 bytes, written from .*\) and one in \S+\/old \(14 /)
  expect(message).toMatch(/metadata.log.dir=\S+\/new or metadata.log.dir=\S+\/old;/)
  expect(await survey(['new', 'old'], 'old')).toEqual([at('new')])
})

test('a copy of a directory is not another directory', async () => {
  lay({ old: ['metadata'], copy: ['metadata'] }, { ids: [IDS[0]!, IDS[0]!] })
  const [message] = await survey(['old', 'copy'], 'old')
  expect(message).toMatch(/old and \S+\/copy have the same directory.id/)
  expect(await survey(['copy'])).toEqual([])
})

test('a directory that is empty and had data is away, unless it lies elsewhere now', async () => {
  lay({ old: ['metadata', 'known'], b: ['known'], c: ['nothing'] })
  rmSync(at('b'), { recursive: true })
  expect(await survey(['old', 'b', 'c', 'new'])).toEqual([`${at('b')} away`])
  mkdirSync(at('b'))
  expect(await survey(['old', 'b', 'c'])).toEqual([`${at('b')} away`])
  lay({ moved: ['nothing'] }, { ids: [IDS[1]!] })
  expect(await survey(['old', 'b', 'moved'])).toEqual([])
})

test('a directory that has its data, and only lost its meta.properties, is not away', async () => {
  lay({ old: ['metadata', 'known'], b: ['partition'] })
  rmSync(at('b/meta.properties'))
  expect(await survey(['old', 'b'])).toEqual([])
})

test('what is noted of directories is read back, and nonsense is nothing', () => {
  const known = { metadataLogDir: '/x/größe = 1', paths: new Map([[IDS[0]!, '/x/#a']]) }
  expect(parseKnownDirectories(formatKnownDirectories(known))).toEqual(known)
  expect(parseKnownDirectories('no key of ours')).toBeUndefined()
  expect(parseKnownDirectories('\\u')).toBeUndefined()
})
