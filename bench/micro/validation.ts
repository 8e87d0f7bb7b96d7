/**
 * Times the validation of the batches that `pnpm bench saturate` produces, and its
 * parts. The batches are in shared memory, as in a Produce request.
 */
import {
  BatchBuffer,
  BatchValidator,
  BatchView,
  CODEC_NONE,
  DEFAULT_APPEND_RULES,
  KAFKA_RULES,
} from '@samsa/protocol'
import { loadBatchTools } from '../kafka/batch-tools.ts'
import { buildShapeBatch } from '../kafka/payload.ts'
import { PRODUCTION_SHAPE, REAL_SHAPE, SHAPES, type WorkloadShape } from '../kafka/shapes.ts'
import type { Figures } from '../runner/results.ts'
import { measureNanoseconds, printCases } from './measure.ts'

/** With only a few different batches, the CPU would learn every branch that a decoder takes. */
const BATCHES = 24

const tools = loadBatchTools()
const validator = new BatchValidator(tools)
const nowMs = Date.now()

function buildSharedBatch(shape: WorkloadShape, index: number): BatchView {
  const batch = buildShapeBatch(shape, 2 * index)
  const shared = new Uint8Array(new SharedArrayBuffer(index + batch.length), index)
  shared.set(batch)
  return new BatchView(shared)
}

function validate(buffer: BatchBuffer): void {
  const { length } = buffer.bytes
  const checks = validator.check(buffer, { starts: [0], ends: [length] })
  if (validator.acceptChecked(buffer, 0, length, checks, DEFAULT_APPEND_RULES, nowMs)) return
  const { kind } = validator.begin(buffer.bytes, DEFAULT_APPEND_RULES, nowMs)
  if (kind !== 'accepted') throw new Error(`a batch of the benchmark was ${kind}`)
}

function decompress(batch: BatchView): void {
  const source = tools.compression.open(batch.codec, batch.payload, 1_048_576, KAFKA_RULES)
  while (source.advance());
  source.close()
}

const cases: Record<string, Figures> = {}
for (const shape of [...SHAPES, REAL_SHAPE, PRODUCTION_SHAPE]) {
  if (shape.kind === 'consume' || shape.connections === 1 || shape.partitions === 1) continue
  const batches = Array.from({ length: BATCHES }, (_, index) => buildSharedBatch(shape, index))
  const buffers = batches.map(({ bytes }) => new BatchBuffer(bytes))
  const times = await measureNanoseconds({
    validation: () => buffers.forEach(validate),
    CRC: () => batches.forEach((batch) => batch.computeCrc(tools.checksum)),
    ...(shape.codec !== CODEC_NONE && { decompression: () => batches.forEach(decompress) }),
  } as Record<string, () => void>)
  cases[shape.name] = {
    bytes: batches[0]!.sizeBytes,
    ...Object.fromEntries(Object.entries(times).map(([what, ns]) => [what, ns / BATCHES])),
  }
}
printCases('ns per batch', cases)
