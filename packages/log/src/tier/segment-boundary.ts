import type { Offset } from '@samsa/base'
import type { Flusher } from '../core/flusher.ts'
import type { LogCore } from '../core/log-core.ts'
import { ProducerState } from '../producer/producer-state.ts'
import { encodeProducerSnapshot } from '../producer/snapshot-format.ts'
import { replayFromSnapshot } from '../recovery/replay-producers.ts'

/* The state of a log between two segments. Both functions must be called in the log's serial queue. */

/**
 * Returns the producer snapshot at a segment's base offset. If it is missing or corrupt, it is rebuilt from the one
 * before it, and the next flush writes it. Returns undefined if the log lacks its producers. Rejects with `DiskError`.
 */
export async function producerSnapshotAt(
  core: LogCore,
  at: Offset,
  beforeRebuild?: () => Promise<void>,
): Promise<Uint8Array | undefined> {
  if (core.lacksProducers) return undefined
  const { environment, snapshots } = core
  const pending = core.pendingSnapshots.findLast((snapshot) => snapshot.at === at)
  if (pending !== undefined) return pending.bytes
  const loaded = await snapshots.loadNewest(at)
  if (loaded === undefined) core.noteNoSnapshot()
  if (core.lacksProducers) return undefined
  if (loaded?.at === at) return encodeProducerSnapshot(loaded.producers, environment.checksum)
  await beforeRebuild?.()
  const state = new ProducerState(at, environment.producerMemory.forReplay())
  await replayFromSnapshot(core, state, loaded, at)
  const bytes = encodeProducerSnapshot(state.producers.values(), environment.checksum)
  core.pendingSnapshots.push({ at, bytes })
  return bytes
}

/** Makes everything below a segment's base offset durable. The active segment is synced only if that needs a flush. */
export async function flushBoundary(core: LogCore, flusher: Flusher, at: Offset): Promise<void> {
  const isDurable =
    core.recoveryPoint >= at &&
    !core.isDirectoryDirty &&
    !core.isManifestStale &&
    core.pendingSnapshots.length === 0
  if (!isDurable) await flusher.flushNow('flush')
}
