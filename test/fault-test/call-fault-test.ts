/** A child process of `main.ts`. It calls `faultTest` for one program, and prints what `samsa fault-test` would. */
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type * as testing from 'samsa/testing'
import type { FaultTestOptions, Version } from './programs/program.ts'
import { programs } from './programs/programs.table.ts'

const [samsa, name, version, first, count] = process.argv.slice(2)
const entry = pathToFileURL(join(samsa!, 'testing.js'))
const { faultTest } = (await import(entry.href)) as typeof testing
const options = (await programs[name!]!.prepare(version as Version, samsa!)) as FaultTestOptions
const seeds = Array.from({ length: Number(count) }, (_, index) => Number(first) + index)
const report = await faultTest({ ...options, seeds, shrink: false }).then(
  (result) => result.report,
  (error: Error) => error.message,
)
// A faulty program may leave timers and sockets behind.
process.stdout.write(`${report}\n`, () => process.exit())
