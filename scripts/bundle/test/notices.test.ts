import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { buildNotices } from '../notices.ts'

type Files = Readonly<Record<string, string>>

/** Builds the notices of a bundle of all the JavaScript files in `files`. */
function noticesOf(files: Files, copiedPackages: readonly string[] = []): string {
  const root = mkdtempSync(join(tmpdir(), 'samsa-notices-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  const sources = Object.keys(files).filter((path) => path.endsWith('.js'))
  const inputs = Object.fromEntries(sources.map((path) => [path, { bytes: 0, imports: [] }]))
  return buildNotices(root, [{ inputs }], copiedPackages)
}

function packageFiles(directory: string, manifest: object, files: Files = {}): Files {
  const all = { 'package.json': JSON.stringify(manifest), 'lib/index.js': '', ...files }
  return Object.fromEntries(
    Object.entries(all).map(([path, text]) => [`${directory}/${path}`, text]),
  )
}

test('each version of a bundled or copied package is listed once, with its licence texts', () => {
  const first = { name: 'b', version: '1.0.0', license: 'MIT' }
  const notices = noticesOf(
    {
      'packages/ours/index.js': '',
      ...packageFiles('node_modules/b', first, { 'license.md': 'Terms of b 1\n' }),
      ...packageFiles('node_modules/c/node_modules/b', first, { 'license.md': 'Terms of b 1\n' }),
      ...packageFiles(
        'node_modules/.pnpm/@s+a@2.0.0/node_modules/@s/a',
        { name: '@s/a', version: '2.0.0', license: 'Apache-2.0' },
        { LICENSE: 'Terms of a', NOTICE: 'Notice of a' },
      ),
      'node_modules/copied/package.json':
        '{"name": "copied", "version": "3.0.0", "license": "ISC", "author": {"name": "Ann"}}',
      'node_modules/unused/package.json': '{"name": "unused", "license": "GPL-3.0-only"}',
    },
    ['node_modules/copied'],
  )
  expect(notices.split(/\n+=+\n/).slice(1)).toEqual([
    '@s/a 2.0.0\nLicence: Apache-2.0\n\nTerms of a\n\nNotice of a',
    'b 1.0.0\nLicence: MIT\n\nTerms of b 1',
    expect.stringMatching(/^copied 3\.0\.0\nLicence: ISC\n\nAuthor: Ann\n.*no licence file.*ISC/),
  ])
})

test('packages with the same licence text share one copy of it', () => {
  const filesOf = (name: string) =>
    packageFiles(
      `node_modules/${name}`,
      { name, version: '1.0.0', license: 'MIT' },
      { LICENSE: 'Terms' },
    )
  expect(
    noticesOf({ ...filesOf('b'), ...filesOf('a') })
      .split(/\n+=+\n/)
      .slice(1),
  ).toEqual(['a 1.0.0\nLicence: MIT\n\nb 1.0.0\nLicence: MIT\n\nTerms\n'])
})

test.for([
  ['GPL-3.0-only', '"GPL-3.0-only"'],
  ['MIT AND GPL-3.0-only', '"MIT AND GPL-3.0-only"'],
  [undefined, 'not declared'],
])('the build fails for a package whose licence is %s', ([license, shown]) => {
  const files = packageFiles('node_modules/a', { name: 'a', version: '1.0.0', license })
  expect(() => noticesOf(files)).toThrow(new RegExp(`a 1\\.0\\.0 .*its licence is ${shown}\\.`))
})
