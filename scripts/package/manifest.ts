/**
 * The contents of `packages/samsa/package.json`, some fields of which are copied unchanged into the published
 * package.
 */
export interface PackageManifest {
  readonly name: string
  readonly version: string
  readonly [field: string]: unknown
}

const published = [
  'name',
  'version',
  'description',
  'keywords',
  'license',
  'type',
  'engines',
  'optionalDependencies',
  'peerDependencies',
  'peerDependenciesMeta',
] as const

/** The conditional exports of one entry point, for `import` and `require`. */
export interface EntryExports {
  readonly import: { readonly types: string; readonly default: string }
  readonly require: { readonly types: string; readonly default: string }
}

/** The base name of each entry point's files, by its subpath. */
export type Entries = Readonly<Record<string, string>>

/** Builds the `exports` field of package.json for entry point files in the given directory. */
export function buildExports(
  entries: Entries,
  directory: string,
): Readonly<Record<string, EntryExports | string>> {
  const subpaths = Object.entries(entries).map(([subpath, name]): [string, EntryExports] => [
    subpath,
    {
      import: { types: `${directory}/${name}.d.ts`, default: `${directory}/${name}.js` },
      require: { types: `${directory}/${name}.d.cts`, default: `${directory}/${name}.cjs` },
    },
  ])
  return { ...Object.fromEntries(subpaths), './package.json': './package.json' }
}

/** Maps each subpath to its types for TypeScript's `node10` module resolution, which does not read `exports`. */
function buildSubpathTypes(entries: Entries): Readonly<Record<string, readonly string[]>> {
  const subpaths = Object.entries(entries).filter(([subpath]) => subpath !== '.')
  return Object.fromEntries(
    subpaths.map(([subpath, name]) => [subpath.slice('./'.length), [`./${name}.d.cts`]]),
  )
}

/** Builds the published `package.json`, which has no scripts, required dependencies or workspace references. */
export function buildPublishedManifest(
  manifest: PackageManifest,
  entries: Entries,
): PackageManifest {
  const { name, version, ...fields } = Object.fromEntries(
    published.map((field) => [field, manifest[field]]),
  ) as unknown as PackageManifest
  return {
    name,
    version,
    ...fields,
    main: './index.cjs',
    types: './index.d.cts',
    typesVersions: { '*': buildSubpathTypes(entries) },
    exports: buildExports(entries, '.'),
    bin: { samsa: './samsa.mjs' },
  }
}
