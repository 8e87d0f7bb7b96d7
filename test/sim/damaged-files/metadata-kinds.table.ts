import type { FileKind } from './file-kind.ts'

/** The files of the metadata log. */
export const metadataKinds: readonly FileKind[] = [
  { name: 'metadata log', pattern: /\/__cluster_metadata-0\//, damages: [] },
  { name: 'bootstrap.checkpoint', pattern: /\/bootstrap\.checkpoint$/, damages: [] },
]
