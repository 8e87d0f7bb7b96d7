export type { CrashMode } from './doors/sim-crash.ts'
export { crashModes } from './doors/sim-crash.ts'
export type {
  DiskFault,
  DiskOperation,
  DiskWatcher,
  InjectedFault,
} from './doors/sim-disk-faults.ts'
export type { KillMode, SimHost } from './doors/sim-host.ts'
export type { SimCuts } from './doors/sim-cuts.ts'
export type { SimNetThread, SimNetThreads } from './doors/sim-net-threads.ts'
export type { SimNetwork } from './doors/sim-network.ts'
export type { HostState } from './doors/sim-process.ts'
export type { SimVolume, VolumeImage } from './doors/sim-volume.ts'
export { keepGuardsInstalled, withPoisonedGlobals } from './doors/node-globals.ts'
export { Prng } from './doors/prng.ts'
export {
  type RunEnd,
  type RunLimits,
  Simulation,
  SimulationError,
  type SimulationOptions,
} from './doors/simulation.ts'
export { defaultSettings, type SimulationSettings } from './doors/simulation-options.ts'
export { checksumOf, type Trace, type TraceEntry } from './doors/trace.ts'
