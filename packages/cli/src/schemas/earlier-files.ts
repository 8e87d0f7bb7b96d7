/**
 * Loads the earlier side of a comparison with its own imports, from another checkout or a git revision. If both sides
 * read the same imported file, a change in that file could not be noticed.
 */
import { existsSync, statSync } from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { DISK, type FileAccess } from '@samsa/serde/imports'
import { type GitRevision, isInside } from './git-revision.ts'
import { type LoadedSchema, loadFile } from './load-schema.ts'
import type { FileArgs } from './options.ts'
import type { SchemaRegistry } from './schema-registry.ts'

export interface EarlierSchema extends LoadedSchema {
  /** The imported files that the new schema reads too. */
  readonly sharedImports: readonly string[]
}

interface Trees {
  readonly own: string
  readonly other: string
}

/** Takes the folders in which two paths last differ for the roots of two checkouts. */
function findTrees(file: string, otherFile: string): Trees | undefined {
  let [own, other] = [dirname(resolve(file)), dirname(resolve(otherFile))]
  if (own === other) return undefined
  while (basename(own) === basename(other) && basename(own) !== '')
    [own, other] = [dirname(own), dirname(other)]
  return { own, other }
}

/** Returns the `-I` folders for `file`. One in the checkout of `otherFile` goes last, and its counterpart takes its place. */
export function inOwnTree(given: FileArgs, file: string, otherFile: string | undefined): FileArgs {
  // A pipe has no checkout.
  const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile()
  if (otherFile === undefined || !isFile(file) || !isFile(otherFile)) return given
  const trees = findTrees(file, otherFile)
  if (trees === undefined) return given
  const { own, other } = trees
  // One checkout is often inside the other.
  const isInOther = (folder: string): boolean =>
    isInside(other, folder) && !(isInside(own, folder) && isInside(other, own))
  const folders = given['import-path']
  const moved = folders.map((folder) =>
    isInOther(folder) ? join(own, relative(other, folder)) : folder,
  )
  return { ...given, 'import-path': [...moved, ...folders.filter(isInOther)] }
}

/** `proposed` was loaded from a file. `folders` replace the import paths that follow from `given`. */
export async function loadEarlierFile(
  registry: SchemaRegistry,
  proposed: LoadedSchema,
  path: string,
  given: FileArgs,
  folders: readonly string[],
): Promise<EarlierSchema> {
  const usualFormat = proposed.source.format
  const earlier = await (folders.length === 0
    ? loadFile(registry, path, inOwnTree(given, path, proposed.label), { usualFormat })
    : loadFile(
        registry,
        path,
        { ...given, 'import-path': folders },
        { usualFormat, access: withoutShared(proposed, folders) },
      ))
  return { ...earlier, sharedImports: listSharedImports(proposed, earlier) }
}

/** An earlier file beside the new one would find the new imports first, so those outside `folders` are hidden. */
function withoutShared(proposed: LoadedSchema, folders: readonly string[]): FileAccess {
  const hidden = new Set(
    listImportedFiles(proposed)
      .filter((file) => !folders.some((it) => isInside(it, file)))
      .map((file) => resolve(file)),
  )
  return { ...DISK, isFile: async (file) => !hidden.has(resolve(file)) && DISK.isFile(file) }
}

/** Returns undefined if the revision lacks the file. An `-I` folder that it lacks is read from the disk. */
export async function loadRevision(
  registry: SchemaRegistry,
  proposed: LoadedSchema,
  git: GitRevision,
  given: FileArgs,
): Promise<EarlierSchema | undefined> {
  const path = git.findEarlierPath(proposed.label)
  if (path === undefined) return undefined
  const trees = findTrees(proposed.label, path)
  const folders = given['import-path'].flatMap((folder) => {
    // The folder may have moved together with the file.
    const before =
      trees && isInside(trees.own, folder) && join(trees.other, relative(trees.own, folder))
    return before && git.hasFolder(before) ? [before, folder] : [folder]
  })
  const untracked = folders.filter((folder) => !git.hasFolder(folder))
  const isOnDisk = (folder: string): boolean =>
    untracked.some((it) => isInside(it, folder)) && !git.hasFolder(folder)
  const accessOf = (folder: string): FileAccess => (isOnDisk(folder) ? DISK : git)
  const access: FileAccess = {
    readText: (file) => accessOf(dirname(file)).readText(file),
    isFile: (file) => accessOf(dirname(file)).isFile(file),
    listFolder: (folder) => accessOf(folder).listFolder(folder),
  }
  const label = `${git.name}:${path}`
  const earlier = await loadFile(
    registry,
    path,
    { ...given, 'import-path': folders },
    {
      usualFormat: proposed.source.format,
      access,
      label,
    },
  )
  const sharedImports = listSharedImports(proposed, earlier).filter((file) =>
    isOnDisk(dirname(file)),
  )
  return { ...earlier, sharedImports }
}

function listSharedImports(one: LoadedSchema, other: LoadedSchema): readonly string[] {
  const others = new Set(listImportedFiles(other).map((path) => resolve(path)))
  return listImportedFiles(one).filter((path) => others.has(resolve(path)))
}

function listImportedFiles({ source }: LoadedSchema): readonly string[] {
  // The set grows while it is read.
  const all = new Set(source.imports)
  for (const { imports } of all) for (const imported of imports) all.add(imported)
  return [...new Set([...all].flatMap(({ path }) => path ?? []))]
}
