import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { uuid } from '@samsa/base'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { formatKnownDirectories, parseKnownDirectories, surveyStorage } from '@samsa/metadata'
import { CLUSTER_ID, MetadataFixture } from './support/metadata-fixture.ts'

const IDS = ['7WJ-YhEzT66Lqf3izY_5PQ', 'vZkpshDwT8WYDQSkk0Bg5A', 'EjRWeJCrze9-3LoJh2VDIQ'].map(uuid)

/** The contents of a formatted log directory. */
type Content = 'metadata' | 'formatted metadata' | 'partition' | 'checkpoint' | 'known' | 'nothing'

let fixture: MetadataFixture

beforeEach(() => {
  fixture = new MetadataFixture()
})
afterEach(() => fixture[Symbol.asyncDispose]())

const at = (name: string): string => join(fixture.directory, name)

/** Creates log directories by name. `ids` overrides their `directory.id`s. */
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

/**
 * Runs a node's startup checks on the given log directories, and resolves with those that are unavailable or
 * ignored. The metadata log directory is the second argument, or by default the first log directory.
 */
async function survey(
  names: readonly string[],
  chosen?: string,
  more: object = {},
): Promise<string[]> {
  const before = readdirSync(fixture.directory, { recursive: true }).length
  const settings = {
    metadataDirectory: at(chosen ?? names[0]!),
    isChosen: chosen !== undefined,
    ...more,
  }
  const directories = [...new Set([...names, ...(chosen === undefined ? [] : [chosen])])].map(at)
  try {
    const { unavailable, ignoredLogs } = await surveyStorage(
      fixture.doors.disk,
      directories,
      settings,
    )
    return [
      ...[...unavailable.keys()].map((path) => `${path} away`),
      ...ignoredLogs.map(({ path }) => path),
    ]
  } catch (error) {
    return [(error as Error).message]
  } finally {
    expect(readdirSync(fixture.directory, { recursive: true }).length).toBe(before)
  }
}

const elsewhere = (verb: string, key: string): RegExp =>
  new RegExp(
    `^The metadata log of this node ${verb} in \\S+/old.* in \\S+/new \\(${key}\\).*=\\S+/old$`,
  )
const first = 'the first entry of log.dirs'

test('a metadata directory that does not hold the existing metadata log is reported', async () => {
  lay({ old: ['metadata', 'partition'] })
  expect(await survey(['new', 'old'])).toEqual([expect.stringMatching(elsewhere('is', first))])
  const chosen = await survey(['old'], 'new')
  expect(chosen).toEqual([expect.stringMatching(elsewhere('is', 'metadata.log.dir'))])
  expect(await survey(['new', 'old'], 'old')).toEqual([])
  expect(await survey(['old', 'new'])).toEqual([])
  // In this case, the new log directory was formatted by hand or by an earlier release, and no node has run on it.
  lay({ new: ['formatted metadata'] }, { ids: IDS.slice(1) })
  expect(await survey(['new', 'old'])).toEqual([expect.stringMatching(elsewhere('is', first))])
  expect(await survey(['old', 'new'])).toEqual([])
})

test('if the metadata directory is dropped from the config, the error gives its old path', async () => {
  lay({ old: ['metadata'], new: ['known'] })
  rmSync(at('old'), { recursive: true })
  expect(await survey(['new'])).toEqual([expect.stringMatching(elsewhere('was', first))])
})

test.each<Content>(['partition', 'checkpoint', 'known'])(
  'a node without its metadata log does not start a new cluster if there is a %s',
  async (content) => {
    lay({ new: ['formatted metadata'], old: [content] }, { metadataLogDir: 'new' })
    const gone = [expect.stringMatching(/old was used by cluster .* metadata log/)]
    expect(await survey(['new', 'old'])).toEqual(gone)
    rmSync(at('new'), { recursive: true })
    expect(await survey(['new', 'old'])).toEqual(gone)
  },
)

test('a node that can fetch the metadata log does not treat an unmounted disk as lost', async () => {
  const more = { hasOtherVoters: true }
  lay({ new: ['formatted metadata'], old: ['partition'] }, { metadataLogDir: 'new' })
  expect(await survey(['old'], 'new', more)).toEqual([])
  rmSync(at('new'), { recursive: true })
  const [message] = await survey(['old'], 'new', more)
  mkdirSync(/Mount that disk.*create the empty directory (\S+)/.exec(message!)![1]!, {
    recursive: true,
  })
  expect(await survey(['old'], 'new', more)).toEqual([])
})

test('a node that has never run can start, even after interrupted formatting', async () => {
  lay({ new: ['formatted metadata'], old: ['nothing'] })
  expect(await survey(['new', 'old'])).toEqual([])
  rmSync(at('new'), { recursive: true })
  expect(await survey(['new', 'old'])).toEqual([])
})

test('with two metadata logs one must be chosen, and the other is reported', async () => {
  lay({ new: ['metadata'], old: ['metadata', 'partition'] })
  const [message] = await survey(['new', 'old'])
  expect(message).toMatch(/in \S+\/new \(14 bytes, written from .*\) and in \S+\/old \(14 /)
  expect(message).toMatch(/metadata.log.dir=\S+\/new or metadata.log.dir=\S+\/old;/)
  expect(await survey(['new', 'old'], 'old')).toEqual([at('new')])
})

test('a copy of a directory is rejected as a duplicate', async () => {
  lay({ old: ['metadata'], copy: ['metadata'] }, { ids: [IDS[0]!, IDS[0]!] })
  const [message] = await survey(['old', 'copy'], 'old')
  expect(message).toMatch(/old and \S+\/copy have the same directory.id/)
  expect(await survey(['copy'])).toEqual([])
})

test('an empty directory that had data is unavailable, unless it has moved to another path', async () => {
  lay({ old: ['metadata', 'known'], b: ['known'], c: ['nothing'] })
  rmSync(at('b'), { recursive: true })
  expect(await survey(['old', 'b', 'c', 'new'])).toEqual([`${at('b')} away`])
  mkdirSync(at('b'))
  expect(await survey(['old', 'b', 'c'])).toEqual([`${at('b')} away`])
  lay({ moved: ['nothing'] }, { ids: [IDS[1]!] })
  expect(await survey(['old', 'b', 'moved'])).toEqual([])
})

test('a directory that lost only its meta.properties does not count as unavailable', async () => {
  lay({ old: ['metadata', 'known'], b: ['partition'] })
  rmSync(at('b/meta.properties'))
  expect(await survey(['old', 'b'])).toEqual([])
})

test('the recorded directory paths round-trip, and invalid text is ignored', () => {
  const known = { metadataLogDir: '/x/größe = 1', paths: new Map([[IDS[0]!, '/x/#a']]) }
  expect(parseKnownDirectories(formatKnownDirectories(known))).toEqual(known)
  expect(parseKnownDirectories('no key of ours')).toBeUndefined()
  expect(parseKnownDirectories('\\u')).toBeUndefined()
})
