import { isAscii } from 'node:buffer'
import { subscribe } from 'node:diagnostics_channel'
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeSync,
} from 'node:fs'
import { createRequire } from 'node:module'
import { basename, dirname, join } from 'node:path'
import v8 from 'node:v8'
import { Script } from 'node:vm'
import zlib from 'node:zlib'

/** A test may have replaced the global timers by the time that it starts a node. */
const { setTimeout } = globalThis

/** The V8 code cache is saved after this delay, which is usually long enough for a broker to finish starting. */
const saveAfterMs = 2000
/**
 * A cache file starts with a checksum of four bytes, and a byte that is 1 if a node had started when the file was saved.
 * The rest of the header is padding, because V8 copies code that is not aligned to eight bytes.
 */
const headerBytes = 8
const nodeStartedPosition = 4
/** An output buffer this many times as large as a compressed file holds all of it, which saves a copy. */
const compressionRatioMax = 6

/**
 * Runs a bundle (a CommonJS script) with the V8 code cache from the last run of the same command, and returns its
 * exports. This cuts a node's start time by a third (docs/adr/0014-compiled-code.md).
 *
 * Each command has one cache file per V8 version and set of flags, in the first writable cache directory. The file
 * starts with a checksum of the bundle and the compiled code, because V8 checks only the bundle's length and
 * crashes on corrupt code. Other bundles that this one requires are run the same way.
 */
export function runBundle(path, cacheDirectories, command = commandOfProcess()) {
  const load = createRequire(path)
  // If source maps are enabled, load the bundle as an ordinary module, because Node.js applies them only to
  // modules.
  if (process.sourceMapsEnabled && existsSync(`${path}.map`)) return load(path)
  const script = compile(path, cacheDirectories, command)
  const module = { exports: {} }
  const directory = dirname(path)
  const require = (name) =>
    /^\.\/.+\.cjs$/.test(name)
      ? runBundle(join(directory, name), cacheDirectories, command)
      : load(name)
  script.runInThisContext()(Object.assign(require, load), module, module.exports, path, directory)
  return module.exports
}

/** Compiles a bundle. A separate function, so that no closure of the running bundle keeps its bytes in memory. */
function compile(path, cacheDirectories, command) {
  const source = readPlainOrCompressed(path)
  const codeFile = join(`${v8.cachedDataVersionTag()}`, codeName(path, command))
  const codePaths = cacheDirectories.map((directory) => join(directory, codeFile))
  const sourceCrc = zlib.crc32(source)
  const cache = readCache(codePaths, sourceCrc)
  // Node.js copies Latin-1 text without decoding it.
  const text = source.toString(isAscii(source) ? 'latin1' : 'utf8')
  const script = new Script(
    `(function (require, module, exports, __filename, __dirname) {${text}\n})`,
    { filename: path, cachedData: cache?.code },
  )
  if (script.cachedDataRejected !== false || !cache.hasNodeStarted) {
    updateCache(script, codePaths, sourceCrc)
  }
  return script
}

/**
 * Saves a cache if there is none, and replaces one that lacks the code for starting a node once a node has started.
 * Such a cache comes from a slow first start, or from a program that imported the library and started a node late or
 * never.
 */
function updateCache(script, codePaths, sourceCrc) {
  let hasNodeStarted = false
  let isSavePending = script.cachedDataRejected !== false
  const save = () => {
    isSavePending = false
    codePaths.some((codePath) => saveCode(codePath, sourceCrc, script, hasNodeStarted))
  }
  if (isSavePending) saveLater(save)
  subscribe('samsa:node-started', () => {
    if (!hasNodeStarted && !isSavePending) saveLater(save)
    hasNodeStarted = true
  })
}

/**
 * Saves the V8 code cache when a command succeeds, or after a delay so that a broker that is killed later still
 * leaves one. A failed command saves nothing: its cache would lack the code that later runs need, and would never
 * be replaced.
 */
function saveLater(save) {
  const onExit = (exitCode) => {
    if (exitCode === 0) save()
  }
  const timer = setTimeout(() => {
    process.off('exit', onExit)
    save()
  }, saveAfterMs)
  timer.unref()
  process.once('exit', onExit)
}

/** A run that only prints help gets its own cache, which lacks the code that the command needs for its work. */
function commandOfProcess() {
  if (process.argv.includes('--help') || process.argv.includes('-h')) return 'help'
  return /^([a-z-]+)(\.sh)?$/.exec(process.argv[2] ?? '')?.[1] ?? 'samsa'
}

/**
 * The name of a V8 code cache file: the command's name, followed by the bundle's name for any bundle other than
 * `samsa.cjs`.
 */
function codeName(path, command) {
  const bundle = basename(path, '.cjs')
  return bundle === 'samsa' ? command : `${command}.${bundle}`
}

/** Returns a valid cache for this bundle, preferably one that was saved after a node had started, or undefined. */
function readCache(codePaths, sourceCrc) {
  let cache
  for (const path of codePaths) {
    const cached = readIfExists(path)
    // The file is written without fsync, so a power loss can leave it empty.
    if (cached === undefined || cached.length <= headerBytes) continue
    const code = cached.subarray(headerBytes)
    if (cached.readUInt32LE(0) !== zlib.crc32(code, sourceCrc)) continue
    cache = { code, hasNodeStarted: cached[nodeStartedPosition] === 1 }
    if (cache.hasNodeStarted) break
  }
  return cache
}

/**
 * Reads a file, or the compressed form that the container image has instead: `PATH.zst`, or `PATH.delta`, which was
 * compressed with the bridge's script as the dictionary.
 */
function readPlainOrCompressed(path) {
  if (existsSync(path)) return readFileSync(path)
  if (existsSync(`${path}.delta`)) {
    const dictionary = readPlainOrCompressed(join(dirname(path), 'bridge.cjs'))
    const options = { dictionary, chunkSize: 2 * dictionary.length }
    return zlib.zstdDecompressSync(readFileSync(`${path}.delta`), options)
  }
  if (!existsSync(`${path}.zst`)) return readFileSync(path)
  const compressed = readFileSync(`${path}.zst`)
  const chunkSize = Math.max(compressed.length * compressionRatioMax, zlib.constants.Z_MIN_CHUNK)
  return zlib.zstdDecompressSync(compressed, { chunkSize })
}

function readIfExists(path) {
  try {
    return readPlainOrCompressed(path)
  } catch {
    return undefined
  }
}

/**
 * Saves the V8 code cache. Returns false if the directory is not writable. Without a saved cache, the next start
 * compiles the code again.
 */
function saveCode(codePath, sourceCrc, script, hasNodeStarted) {
  const { threadId } = process.getBuiltinModule('node:worker_threads')
  const temporaryPath = `${codePath}.${process.pid}.${threadId}`
  const file = openTemporary(temporaryPath)
  if (file === undefined) return false
  try {
    // Creating the code cache takes 40 ms, so do it only once the file is known to be writable.
    const code = script.createCachedData()
    const header = Buffer.alloc(headerBytes)
    header.writeUInt32LE(zlib.crc32(code, sourceCrc))
    header[nodeStartedPosition] = Number(hasNodeStarted)
    writeSync(file, header)
    writeSync(file, code)
    renameSync(temporaryPath, codePath)
  } catch {
    // Writing the V8 code cache failed, for example because the disk is full. The cache is optional, so continue
    // without it.
    rmSync(temporaryPath, { force: true })
  } finally {
    closeSync(file)
  }
  return true
}

function openTemporary(path) {
  try {
    mkdirSync(dirname(path), { recursive: true })
    return openSync(path, 'w')
  } catch {
    return undefined
  }
}
