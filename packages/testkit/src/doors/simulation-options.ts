/** Parameters of the simulation. Times are virtual; values are drawn at random from ranges, both ends included. */
export interface SimulationSettings {
  /** Wall-clock time at the start of the simulation, in ms since 1970. */
  readonly startWallMs: number
  /** Maximum time by which a simulated timer fires late. */
  readonly timerLatenessUsMax: number
  /** Chance that 3 ms pass right after a process sets a timer, as if the operating system had preempted it. */
  readonly preemptionChance: number

  readonly diskReadUs: Range
  readonly diskWriteUs: Range
  readonly diskSyncUs: Range
  readonly diskMetadataUs: Range
  /** Probability of a short write, 0 … 1. */
  readonly shortWriteChance: number
  /** Probability that a process can sync a whole file system, as one with the native package can. */
  readonly fileSystemSyncChance: number
  /** Disk capacity of each simulated host. */
  readonly diskBytesMax: number
  /** Maximum number of open file descriptors per host. */
  readonly openFilesMax: number

  readonly netLatencyUs: Range
  readonly loopbackLatencyUs: Range
  /** TCP window per direction: how many sent bytes the reader may leave unconsumed. */
  readonly windowBytes: Range
  /** Maximum number of bytes delivered to a reader at once. */
  readonly deliveryBytesMax: number
  /**
   * Average probability, from 0 to 0.5, that a TCP segment is cut to between 1 and 16 bytes. It varies by
   * connection.
   */
  readonly tinyDeliveryChance: number
  /** Time after which a connection attempt without a response fails. */
  readonly connectTimeoutMs: number
  /** Time after which unacknowledged data fails the connection. */
  readonly retransmitTimeoutMs: number

  readonly computeUs: Range
  /** Time that a network thread takes to start. */
  readonly threadStartUs: Range
  /** Time until a thread notices that another has woken it, or has ended. */
  readonly threadWakeUs: Range
}

export interface Range {
  readonly low: number
  readonly high: number
}

/** The default simulation settings: a fast machine with a slow disk on a local network. */
export const defaultSettings: SimulationSettings = {
  startWallMs: 1_780_000_000_000,
  timerLatenessUsMax: 1000,
  preemptionChance: 0,
  diskReadUs: { low: 20, high: 400 },
  diskWriteUs: { low: 20, high: 200 },
  diskSyncUs: { low: 300, high: 8000 },
  diskMetadataUs: { low: 20, high: 300 },
  shortWriteChance: 0.01,
  fileSystemSyncChance: 0.5,
  diskBytesMax: 1024 * 1024 * 1024,
  openFilesMax: 4096,
  netLatencyUs: { low: 50, high: 1000 },
  loopbackLatencyUs: { low: 5, high: 50 },
  windowBytes: { low: 4 * 1024, high: 256 * 1024 },
  deliveryBytesMax: 64 * 1024,
  tinyDeliveryChance: 0.15,
  connectTimeoutMs: 30_000,
  retransmitTimeoutMs: 60_000,
  computeUs: { low: 50, high: 3000 },
  threadStartUs: { low: 1000, high: 50_000 },
  threadWakeUs: { low: 2, high: 300 },
}
