import { readdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { Metafile } from 'esbuild'

export const NOTICES_FILE = 'THIRD-PARTY-NOTICES'

/** SPDX identifiers of the licences that allow redistribution on no other condition than keeping the notice. */
const permissiveLicences: readonly string[] = [
  '0BSD',
  'Apache-2.0',
  'BSD-2-Clause',
  'BSD-3-Clause',
  'ISC',
  'MIT',
]

const INTRODUCTION =
  'Samsa includes the following third-party packages, each under its own licence.'
const RULE = '='.repeat(80)

interface Manifest {
  readonly name: string
  readonly version: string
  readonly license?: unknown
  readonly author?: string | { readonly name: string }
}

/**
 * Builds the licence notices of the packages that esbuild read, and of `copiedPackages`, the directories of packages
 * that are shipped without bundling. Throws if a package has no permissive licence.
 */
export function buildNotices(
  root: string,
  metafiles: readonly Pick<Metafile, 'inputs'>[],
  copiedPackages: readonly string[],
): string {
  const bundled = metafiles
    .flatMap(({ inputs }) => Object.keys(inputs))
    .flatMap((path) => /^[^:]*node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? [])
  const directories = [...new Set([...bundled, ...copiedPackages])]
  const packages = directories.map((directory) => readNotice(resolve(root, directory)))
  // The dozens of packages of one vendor share a text, and npm may install one version in several directories.
  const notices = [...Map.groupBy(packages, ({ text }) => text)].map(([text, sharing]) => {
    const headings = new Set(sharing.map(({ heading }) => heading))
    return [...[...headings].toSorted(), text].join('\n\n')
  })
  return `${[INTRODUCTION, ...notices.toSorted()].join(`\n\n${RULE}\n`)}\n`
}

function readNotice(directory: string): { readonly heading: string; readonly text: string } {
  const read = (file: string): string => readFileSync(join(directory, file), 'utf8')
  const { name, version, license, author } = JSON.parse(read('package.json')) as Manifest
  if (typeof license !== 'string' || !permissiveLicences.includes(license)) {
    throw new Error(
      `Cannot ship ${name} ${version} from ${directory}: its licence is ${JSON.stringify(license) ?? 'not declared'}. ` +
        'Replace the package, or add its licence to scripts/bundle/notices.ts if it is permissive.',
    )
  }
  const texts = readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isFile() && /^(licen[cs]e|copying|notice)/i.test(entry.name))
    .map((entry) => entry.name)
    .toSorted()
    .map((file) => read(file).replaceAll('\r\n', '\n').trimEnd())
  const authorName = typeof author === 'string' ? author : author?.name
  const reference = [
    ...(authorName === undefined ? [] : [`Author: ${authorName}`]),
    `The package has no licence file. For the terms, see https://spdx.org/licenses/${license}.html`,
  ].join('\n')
  const heading = `${name} ${version}\nLicence: ${license}`
  return { heading, text: texts.join('\n\n') || reference }
}
