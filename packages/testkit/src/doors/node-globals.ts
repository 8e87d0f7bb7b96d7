import childProcess from 'node:child_process'
import crypto from 'node:crypto'
import dgram from 'node:dgram'
import dns from 'node:dns'
import fs from 'node:fs'
import http from 'node:http'
import module from 'node:module'
import net from 'node:net'
import timers from 'node:timers'
import timersPromises from 'node:timers/promises'
import workerThreads from 'node:worker_threads'
import zlib from 'node:zlib'

/**
 * The simulation's access to the real Node.js runtime: running event loop turns, and blocking real time, randomness
 * and I/O.
 */

/** Calls the callback repeatedly until it returns false, draining microtasks between calls. */
export function runTurns(turn: () => boolean, onPause: (isPaused: boolean) => void): Promise<void> {
  return new Promise((resolve) => {
    let isOver = false
    let turns = TURNS_PER_BATCH_MIN
    const step = (): void => {
      isOver ||= !turn()
    }
    // Schedule many simulation steps at once, because Node.js runs queued `setImmediate` callbacks back to back,
    // with only microtasks between them.
    const batch = (): void => {
      setImmediate(onPause, false)
      for (let index = 0; index < turns; index++) setImmediate(step)
      setImmediate(() => {
        onPause(true)
        turns = Math.min(turns * 2, TURNS_PER_BATCH_MAX)
        if (isOver) resolve()
        else batch()
      })
    }
    batch()
  })
}

const TURNS_PER_BATCH_MIN = 8
const TURNS_PER_BATCH_MAX = 512

type AnyFunction = (...parameters: unknown[]) => unknown
type Holder = Record<string, unknown>

/** Location of a function that simulated code must not call. */
interface GuardedFunction {
  readonly holder: Holder
  readonly key: string
  readonly name: string
}

interface Watcher {
  readonly isForbidden: () => boolean
  readonly onViolation: (error: Error) => void
}

/**
 * The simulation blocks real time, randomness and I/O by replacing globals. That affects the whole process, so this
 * state is kept on the global object.
 */
interface InstalledGuards {
  readonly watchers: Set<Watcher>
  readonly uninstall: () => void
}

const INSTALLED_GUARDS = Symbol.for('samsa.guards')

/**
 * Intercepts every global and module function that gives access to real time, randomness or I/O. While the first
 * callback returns true, calling such a function throws. The error also goes to the second callback, in case the
 * simulated code swallows it.
 *
 * Returns a function that ends the interception. The originals are restored once every caller has ended it.
 */
export function guardGlobals(
  isForbidden: () => boolean,
  onViolation: (error: Error) => void,
): () => void {
  const root = globalThis as { [INSTALLED_GUARDS]?: InstalledGuards }
  const { watchers, uninstall } = (root[INSTALLED_GUARDS] ??= installGuards())
  const watcher = { isForbidden, onViolation }
  watchers.add(watcher)
  return () => {
    if (!watchers.delete(watcher) || watchers.size > 0) return
    delete root[INSTALLED_GUARDS]
    uninstall()
  }
}

/**
 * Keeps the guards against real time, randomness and I/O installed between simulation runs, until the returned
 * function is called. Installing them for each run costs a fifth of the CPU time of a test with thousands of short runs.
 */
export function keepGuardsInstalled(): () => void {
  return guardGlobals(
    () => false,
    () => {},
  )
}

function installGuards(): InstalledGuards {
  const watchers = new Set<Watcher>()
  const throwIfForbidden = (name: string): void => {
    for (const { isForbidden, onViolation } of watchers) {
      if (!isForbidden()) continue
      const error = violation(name)
      onViolation(error)
      throw error
    }
  }
  const undo: (() => void)[] = []
  for (const { holder, key, name } of guardedFunctions()) {
    const original = holder[key]
    if (typeof original !== 'function') continue
    undo.push(replace(holder, key, guardOf(original as AnyFunction, name, throwIfForbidden)))
  }
  undo.push(replace(globalThis as unknown as Holder, 'Date', guardedDate(throwIfForbidden)))
  module.syncBuiltinESMExports()
  const uninstall = (): void => {
    for (const restore of undo.reverse()) restore()
    module.syncBuiltinESMExports()
  }
  return { watchers, uninstall }
}

/**
 * Runs a callback with real time, randomness and I/O blocked. Throws if it tried to use them, even if it swallowed
 * the error.
 */
export function withPoisonedGlobals<Value>(action: () => Value): Value {
  const violations: Error[] = []
  const remove = guardGlobals(
    () => true,
    (error) => violations.push(error),
  )
  try {
    const value = action()
    const [first] = violations
    if (first !== undefined) throw first
    return value
  } finally {
    remove()
  }
}

const OF_SIMULATION = Symbol.for('samsa.simulation')

/**
 * Replaces the process's `unhandledRejection` listeners with the given one. Throws if another simulation has
 * already done so, because overlapping simulations would never restore the original listeners.
 */
export function catchRejections(onRejection: (reason: unknown) => void): () => void {
  const before = process.listeners('unhandledRejection')
  if (before.some((listener) => OF_SIMULATION in listener)) {
    throw new Error(
      'another simulation is still running in this process: its test timed out, or it was not awaited',
    )
  }
  Object.assign(onRejection, { [OF_SIMULATION]: true })
  process.removeAllListeners('unhandledRejection')
  process.on('unhandledRejection', onRejection)
  return () => {
    process.off('unhandledRejection', onRejection)
    for (const listener of before) process.on('unhandledRejection', listener)
  }
}

function guardedFunctions(): readonly GuardedFunction[] {
  const root = globalThis as unknown as Holder
  return [
    ...pick(root, '', ['setTimeout', 'setInterval', 'setImmediate', 'fetch']),
    ...pick(timers, 'timers', ['setTimeout', 'setInterval', 'setImmediate']),
    ...every(timersPromises, 'timers/promises'),
    ...pick(Math, 'Math', ['random']),
    ...pick(performance, 'performance', ['now', 'mark', 'measure']),
    ...pick(process, 'process', ['hrtime', 'uptime', 'cpuUsage', 'memoryUsage']),
    ...pick(process.hrtime, 'process.hrtime', ['bigint']),
    ...pick(globalThis.crypto, 'crypto', ['getRandomValues', 'randomUUID']),
    ...pick(globalThis.crypto.subtle, 'crypto.subtle', subtleFunctions),
    ...every(crypto, 'crypto', /^(random|getRandomValues|generateKey|pbkdf2$|scrypt$|hkdf$)/),
    ...every(fs, 'fs', /^[a-z]/),
    ...every(fs.promises, 'fs/promises'),
    ...every(net, 'net', /^(connect|createConnection|createServer)$/),
    ...every(http, 'http', /^(get|request|createServer)$/),
    ...every(dgram, 'dgram', /^createSocket$/),
    ...every(dns, 'dns', /^(lookup|resolve)/),
    ...every(childProcess, 'child_process', /^(exec|spawn|fork)/),
    ...pick(workerThreads, 'worker_threads', ['Worker', 'MessageChannel']),
    // zlib's synchronous functions are pure. The asynchronous ones run on the thread pool and complete
    // nondeterministically.
    ...every(
      zlib,
      'zlib',
      /^(gzip|gunzip|inflate|deflate|inflateRaw|deflateRaw|unzip|brotli\w+|zstd\w+)$/,
      /Sync$/,
    ),
  ]
}

const subtleFunctions: readonly string[] = [
  'decrypt',
  'deriveBits',
  'deriveKey',
  'digest',
  'encrypt',
  'exportKey',
  'generateKey',
  'importKey',
  'sign',
  'unwrapKey',
  'verify',
  'wrapKey',
]

function pick(holder: object, prefix: string, keys: readonly string[]): readonly GuardedFunction[] {
  const dot = prefix === '' ? '' : `${prefix}.`
  return keys.map((key) => ({ holder: holder as Holder, key, name: dot + key }))
}

function every(
  holder: object,
  prefix: string,
  matching: RegExp = /./,
  except: RegExp = /^(?!)/,
): readonly GuardedFunction[] {
  const keys = Object.keys(holder).filter((key) => matching.test(key) && !except.test(key))
  return pick(holder, prefix, keys)
}

function violation(name: string): Error {
  return new Error(
    `${name} was called in a simulation: use the injected doors for I/O, time and randomness`,
  )
}

function guardOf(
  original: AnyFunction,
  name: string,
  throwIfForbidden: (name: string) => void,
): AnyFunction {
  return new Proxy(original, {
    apply(target, self, parameters) {
      throwIfForbidden(name)
      return Reflect.apply(target, self, parameters) as unknown
    },
    construct(target, parameters, newTarget) {
      throwIfForbidden(name)
      return Reflect.construct(target, parameters, newTarget) as object
    },
  })
}

/** `new Date(5)` is allowed; `new Date()`, `Date()` and `Date.now()` read the real clock. */
function guardedDate(throwIfForbidden: (name: string) => void): unknown {
  return new Proxy(Date, {
    apply(target, self, parameters) {
      throwIfForbidden('Date()')
      return Reflect.apply(target, self, parameters) as unknown
    },
    construct(target, parameters, newTarget) {
      if (parameters.length === 0) throwIfForbidden('new Date()')
      return Reflect.construct(target, parameters, newTarget) as object
    },
    get(target, key, receiver) {
      if (key === 'now') throwIfForbidden('Date.now')
      return Reflect.get(target, key, receiver) as unknown
    },
  })
}

function replace(holder: Holder, key: string, value: unknown): () => void {
  const own = Object.getOwnPropertyDescriptor(holder, key)
  // `getRandomValues` of node:crypto cannot be redefined, so the simulation cannot block it. The linter bans it in
  // product code instead.
  if (own?.configurable === false) return () => {}
  Object.defineProperty(holder, key, {
    value,
    writable: true,
    configurable: true,
    enumerable: own?.enumerable ?? true,
  })
  return () => {
    if (own === undefined) delete holder[key]
    else Object.defineProperty(holder, key, own)
  }
}
