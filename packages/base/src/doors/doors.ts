import type { Clock } from './clock.ts'
import type { Compute } from './compute.ts'
import type { Disk } from './disk.ts'
import type { Net } from './net.ts'
import type { Random } from './random.ts'

/**
 * All I/O interfaces of a broker or controller, called "doors" in this codebase. They are injected, and server code
 * must not bypass them.
 */
export interface Doors {
  readonly clock: Clock
  readonly random: Random
  readonly disk: Disk
  readonly net: Net
  readonly compute: Compute
}
