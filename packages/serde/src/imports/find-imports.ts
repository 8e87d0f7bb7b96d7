/** Finds the files that a schema file uses. Nothing is fetched from the network. */
import { readdir, stat } from 'node:fs/promises'
import { basename, dirname, extname, join, relative, resolve, sep } from 'node:path'
import { decodeTextFile, messageOf } from '@samsa/base'
import { readSmallFile } from '@samsa/base/node'
import { KNOWN_FILES } from '../protobuf/known-files.table.ts'
import type { SchemaFormat, SchemaImport } from '../schema-source.ts'
import { SerdeError } from '../serde-error.ts'
import { outlineSchema } from './outline.ts'

const FILES_MAX = 200
const EXTENSIONS: Readonly<Record<SchemaFormat, string>> = {
  AVRO: '.avsc',
  JSON: '.json',
  PROTOBUF: '.proto',
}

/** The place from which imports are read, such as the disk or a revision of a repository. */
export interface FileAccess {
  readText(path: string): Promise<string>
  /** Resolves to false if nothing is at the path. */
  isFile(path: string): Promise<boolean>
  /** Returns the names of a folder's entries. May reject if the folder does not exist. */
  listFolder(path: string): Promise<readonly string[]>
}

const DISK: FileAccess = {
  readText: (path) => readSmallFile(path).then(decodeTextFile),
  isFile: (path) =>
    stat(path).then(
      (stats) => stats.isFile(),
      () => false,
    ),
  listFolder: (path) => readdir(path),
}

export interface SchemaFile {
  readonly path: string
  readonly format: SchemaFormat
  readonly text: string
  /** The folders to search after the file's own. */
  readonly folders?: readonly string[]
  /** Registered schemas, which take the place of files with their names. */
  readonly registered?: readonly SchemaImport[]
}

/**
 * Reads the files that a schema imports, directly or through others. A Protobuf import and a `$ref` are paths, and an
 * Avro type or an `$id` is searched among the files of the folders. A name that is not found is left for the schema's
 * parser to report. Rejects with `SerdeError`.
 */
export function findImports(
  file: SchemaFile,
  access: FileAccess = DISK,
): Promise<readonly SchemaImport[]> {
  return new ImportFinder(file, access).listImports(file.path, file.text, [])
}

class ImportFinder {
  readonly #file: SchemaFile
  readonly #access: FileAccess
  readonly #folders: readonly string[]
  /** The imports that were read, by name and path. */
  readonly #imports = new Map<string, SchemaImport>()
  #pathsByName: Promise<ReadonlyMap<string, readonly string[]>> | undefined

  constructor(file: SchemaFile, access: FileAccess) {
    const { format, path, text, folders = [] } = file
    const own = dirname(path)
    // The folders of Protobuf files usually repeat their package, and imports then start above those folders.
    const packages =
      format === 'PROTOBUF' ? outlineSchema(format, text).name?.split('.') : undefined
    const isInPackage = packages !== undefined && resolve(own).endsWith(sep + packages.join(sep))
    this.#file = file
    this.#access = access
    this.#folders = [
      own,
      ...(isInPackage ? [join(own, ...packages.map(() => '..'))] : []),
      ...folders,
    ]
  }

  /** `importers` are the files through which the first file imports this one. */
  async listImports(
    path: string,
    text: string,
    importers: readonly string[],
  ): Promise<readonly SchemaImport[]> {
    const { format, registered = [] } = this.#file
    const imports: SchemaImport[] = []
    for (const name of outlineSchema(format, text).uses) {
      const found =
        registered.find((each) => each.name === name) ?? (await this.#read(name, path, importers))
      if (found !== undefined) imports.push(found)
    }
    return imports
  }

  async #read(
    name: string,
    importer: string,
    outer: readonly string[],
  ): Promise<SchemaImport | undefined> {
    const path = await this.#locate(name, importer)
    if (path === undefined) return undefined
    if (resolve(path) === resolve(importer)) return this.#checkSelfReference(name, path)
    const importers = [...outer, importer]
    if (importers.some((each) => resolve(each) === resolve(path))) {
      const cycle = [...importers, path].join(', ')
      throw new SerdeError(
        'schema',
        `The imports form a cycle: ${cycle}. A registry cannot store that, so move the shared types into one file.`,
      )
    }
    const key = `${name}\0${resolve(path)}`
    const known = this.#imports.get(key)
    if (known !== undefined) return known
    if (this.#imports.size + importers.length > FILES_MAX)
      throw new SerdeError('schema', `${this.#file.path} imports more than ${FILES_MAX} files.`)
    const text = await this.#readText(path)
    const imports = await this.listImports(path, text, importers)
    const found = { name, subject: this.#nameSubject(name, path), path, text, imports }
    this.#imports.set(key, found)
    return found
  }

  /** A registry knows no file names, so a `$ref` to a schema's own file resolves only through its `$id`. */
  async #checkSelfReference(name: string, path: string): Promise<undefined> {
    const { format } = this.#file
    if (format !== 'JSON' || outlineSchema(format, await this.#readText(path)).name !== undefined)
      return
    throw new SerdeError(
      'schema',
      `${path} refers to itself as ${name}. Start those references with #, or add "$id": ${JSON.stringify(name)}.`,
    )
  }

  /** As in Confluent's serializers, the subject is the import's name. A relative `$ref` differs between its users. */
  #nameSubject(name: string, path: string): string {
    if (this.#file.format !== 'JSON' || URL.canParse(name)) return name
    const steps = relative(dirname(this.#file.path), path).split(sep)
    return steps.filter((step) => step !== '..').join('/')
  }

  async #locate(name: string, importer: string): Promise<string | undefined> {
    const { format } = this.#file
    if (format === 'PROTOBUF' && KNOWN_FILES.has(name)) return undefined
    if (format === 'AVRO') return this.#locateByName(name)
    if (!URL.canParse(name)) return this.#locateByPath(name, importer)
    // Several validators take `file:a.json` and `file://a.json` as relative paths.
    const path = /^file:(?:\/\/)?([^/].*)/s.exec(name)?.[1]
    return (await this.#locateByName(name)) ?? (path && this.#locateByPath(path, importer))
  }

  async #locateByPath(name: string, importer: string): Promise<string | undefined> {
    const isRelative = this.#file.format === 'JSON'
    const folders = isRelative ? [dirname(importer), ...this.#folders] : this.#folders
    for (const folder of folders)
      if (await this.#access.isFile(join(folder, name))) return join(folder, name)
    return undefined
  }

  async #locateByName(name: string): Promise<string | undefined> {
    const paths = (await (this.#pathsByName ??= this.#indexFolders())).get(name) ?? []
    const nearest = paths.filter((path) => dirname(path) === dirname(paths[0]!))
    if (nearest.length <= 1) return nearest[0]
    const stems = [name, name.split('.').at(-1)!].map((stem) => stem.toLowerCase())
    const named = nearest.find((path) =>
      stems.includes(basename(path, extname(path)).toLowerCase()),
    )
    if (named !== undefined) return named
    throw new SerdeError(
      'schema',
      `${name} is defined in several files: ${nearest.join(', ')}. Move the others to another folder.`,
    )
  }

  async #indexFolders(): Promise<ReadonlyMap<string, readonly string[]>> {
    const { format } = this.#file
    const pathsByName = new Map<string, string[]>()
    for (const folder of new Set(this.#folders.map((each) => join(each, '.')))) {
      for (const entry of (await this.#access.listFolder(folder).catch(() => [])).toSorted()) {
        const path = join(folder, entry)
        if (extname(entry) !== EXTENSIONS[format] || !(await this.#access.isFile(path))) continue
        // A folder may also have files that are unreadable or not schemas, such as large JSON data.
        const { name } = outlineSchema(format, await this.#readText(path).catch(() => ''))
        if (name !== undefined) pathsByName.set(name, [...(pathsByName.get(name) ?? []), path])
      }
    }
    return pathsByName
  }

  #readText(path: string): Promise<string> {
    return this.#access.readText(path).catch((error: unknown) => {
      throw new SerdeError('schema', `Cannot read ${path}: ${messageOf(error)}.`)
    })
  }
}
